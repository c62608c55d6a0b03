// A rate limiter: nobody gets more than his share of the service behind it, however often he asks.
//
//     clients -> any node of the limiter -> the service behind it
//                      |
//                      +-> refused at once (HTTP's 429): that costs next to nothing
//
// 1. Whose share? `each` client's, everybody's together, or a key's: a flood by one then costs the
//    others nothing. Each is counted by an algorithm of components/overload/rate_limiter.hpp:
//    buckets let bursts pass, windows count.
//
// 2. One limiter is easy. Several nodes share the clients, and each sees a part of what a client
//    asks. `counters` says what they do about it, and each way is wrong in its own manner:
//      apart     Each node lets in its part of the limit, limit / n. Nothing is said between them.
//                Never too much; but a client that always comes to one node gets an n-th of his
//                due.
//      told      Each node counts all that it lets in, and tells the others now and then. What they
//                let in since they last told it is let in beyond the limit: with n nodes at most
//                n - 1 times what one lets in within `sync_interval`.
//      asked     Each client is counted by one node, which the others ask. Exact, for a round trip;
//                and if that node does not answer, `open` decides: let all in, or nobody.
//
// The trade is that of every replicated counter: exact, quick, available in a partition; choose two
// (compare Raghavan et al., "Cloud control with distributed rate limiting", SIGCOMM 2007, whose
// nodes gossip their demands).
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/components/overload/rate_limiters.hpp"
#include "sim/components/rpc/caller.hpp"
#include "sim/model/catalog.hpp"

namespace faultline::rate_limiter {

enum class Whose : std::uint8_t { client, key, all };
enum class Counters : std::uint8_t { apart, told, asked, per_node };

/// See parameters() for meanings, ranges and defaults in words.
struct Parameters {
  RateLimiting algorithm = RateLimiting::token_bucket;
  std::int64_t limit = 100;
  Duration window = std::chrono::seconds(1);
  std::optional<std::int64_t> burst;
  Whose each = Whose::client;
  Counters counters = Counters::apart;
  Duration tell_every = std::chrono::milliseconds(100);
  Duration ask_timeout = std::chrono::milliseconds(100);
  bool open = true;
  std::int64_t most_counted = 100'000;
  CallSettings call;
};

/// Who has a limit of his own: a session, a key, or everybody.
using Subject = std::uint64_t;

struct Verdict;

/// May this one be let in?
struct Ask {
  static constexpr std::string_view name = "quota request";
  using Reply = Verdict;
  Subject subject = 0;
};
struct Verdict {
  static constexpr std::string_view name = "verdict";
  bool admitted = false;
  Duration wait{0};  ///< before he goes on
};
/// How often the sender has let whom in since it last said so.
struct Told {
  static constexpr std::string_view name = "let in";
  using Reply = void;
  using Counts = std::vector<std::pair<Subject, std::int64_t>>;
  Bytes bytes() const { return 16 * counts.size(); }
  Counts counts;
};

class RateLimiter : public ModelNode<RateLimiter> {
 public:
  using Parameters = rate_limiter::Parameters;
  static constexpr std::string_view name = "rate_limiter";
  static constexpr std::string_view summary =
      "Rate limiting by token bucket, leaky bucket or window (nginx, Envoy).";

  static const ParameterTable<Parameters>& parameters();
  static void settle(Parameters& parameters, const ServiceView& service, Settlement& out);
  static Figures figures(const Parameters& parameters);

  RateLimiter(Context& context, const Parameters& parameters);

  void start() override;
  void reconfigure() override;
  Task<Response> serve(Request request) override;

  using ModelNode::on;
  Verdict on(EndpointId from, Ask ask);
  void on(EndpointId from, const Told& told);

 private:
  Subject subject_of(const Request& request) const;
  Task<Verdict> judge(Subject subject);
  Verdict judge_here(Subject subject);
  EndpointId counting(Subject subject) const;
  std::int64_t part_of(std::int64_t whole) const;
  RateLimitSettings part_of_limit() const;
  void report_capacity();
  Task<> tell_now_and_then();

  const Parameters& parameters_;
  std::optional<Caller> behind_;
  RateLimiters limiters_;
  Resource limit_;
  Told::Counts let_in_;  ///< since the others were told
};

}  // namespace faultline::rate_limiter
