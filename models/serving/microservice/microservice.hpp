// A service that computes: an application server, a gateway, a page that is put together from what
// others know. It keeps nothing; whatever data its clients see is that of the service behind it.
//
//     clients -> a node: queue -> thread -> cores -> the services behind it -> answer
//
// 1. A request waits for a thread, computes, asks those behind, and answers. With Poisson arrivals
//    and c threads on as many cores that is the queue M/G/c: at a load of rho the wait grows as
//    1 / (1 - rho) (Erlang 1917, Pollaczek 1930, Khinchine 1932), so a server that is half idle is
//    fast, and one that is 95 % busy is not.
//
// 2. A thread is held while others are waited for. By Little's law (1961) a node of n threads whose
//    requests take T answers n / T a second at most, however idle its cores: a slow service behind
//    makes the one in front as slow, and everybody who asks that one. `threads` left out is an
//    event loop: it holds no threads, and so queues on the cores alone.
//
// 3. Too much load. A queue that is always full makes everybody wait as long as it is, for answers
//    that nobody waits for any more. `queue` bounds it, `queue_discipline` chooses who is served
//    and who is shed (components/overload/request_queue.hpp), `concurrency_control` finds out how
//    much is enough (components/overload/concurrency_limit.hpp), `deadlines` drops what has become
//    pointless. If not all requests matter alike, those that do can go first (`queue_discipline:
//    priority`): each carries its `criticality` to all services that it needs. And who is in front
//    can be made to wait instead of being refused (`window`: backpressure,
//    components/rpc/window.hpp).
//
// 4. Retries (components/rpc/caller.hpp) turn a hiccup into an outage: each layer multiplies what
//    the next one gets, at the moment when that one can bear it least. If the load that retries add
//    is enough to keep it failing, it stays down when the cause is long gone: a *metastable
//    failure* (Bronson et al., "Metastable failures in distributed systems", HotOS 2021). Budgets,
//    breakers and limits on what a server takes are cures.
//
//    `wait_growth` is the simplest such service: each request at work lengthens the next one's
//    wait.
//
// 5. The tail at scale. A request that becomes `fan_out` others, and needs all of them, is as slow
//    as the slowest: if one in a hundred is slow, of those that need a hundred 63 % are (Dean and
//    Barroso, "The Tail at Scale", CACM 56(2), 2013). Their cures send a request twice: see
//    `hedge_quantile` and `tie_after`. Of tied requests whoever gets a thread first tells the other
//    node, which drops its copy, also if that is still on its way.
//
// 6. More nodes. They do N times the work only if they share nothing. What all have to wait for
//    (`contention`: a lock, a common log) leaves a ceiling (Amdahl 1967); what each pair has to
//    agree on (`coherence`: caches, sessions, caps) grows as N (N - 1), and from some number on one
//    more node makes all of them slower. N nodes answer N / (1 + contention (N - 1) + coherence N
//    (N - 1)) times as many requests as one: the *universal scalability law* (Gunther, "Guerrilla
//    Capacity Planning", 2007).
//
// 7. Graceful degradation. When somebody behind fails, refuses or is too slow, less may do: a page
//    without its recommendations (`degrades`), an old answer (a `cache` in between, with
//    `stale_if_error`), a default (`fallback`). Clients know, and results count such answers apart:
//    they are neither ok nor failed.
//
// 8. Cache-aside (`calls: look_aside`): the second service behind it is a cache, where it looks
//    before it asks the first (components/rpc/look_aside.hpp).
//
// 9. Events. Upstreams that are brokers are not asked for data: after a write has succeeded, a
//    record of it is published to each. If the broker is down or the node crashes in between, the
//    store and the topic disagree (a dual write); the model `outbox` is the cure.
//
// Where to find it: threads.hpp threads and queue; recent_calls.hpp what was begun or cancelled;
// ../server.hpp what it shares with `application`; microservice.cpp what becomes of a request.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "models/serving/server.hpp"
#include "sim/components/rpc/caller.hpp"
#include "sim/components/rpc/composition.hpp"
#include "sim/components/rpc/look_aside.hpp"
#include "sim/model/catalog.hpp"
#include "sim/model/stateless.hpp"

namespace faultline::microservice {

enum class Calls : std::uint8_t { in_turn, at_once, look_aside };
enum class Publishing : std::uint8_t { sync, async };

/// See parameters() for meanings, ranges and defaults in words.
struct Parameters : serving::ServerSettings {
  Distribution work = Distribution::constant(1e-3);
  Duration work_per_key{0};
  Bytes answer_size = 0;
  Distribution wait = Distribution::constant(0);
  Calls calls = Calls::in_turn;
  std::int64_t fan_out = 1;
  bool degrades = false;
  bool fallback = false;
  std::optional<Publishing> publish;
  std::optional<std::string> output_topic;
  CallSettings call;
};

class Microservice : public ModelNode<Microservice>, public Stateless {
 public:
  using Implements = Interfaces<Stateless>;
  using Parameters = microservice::Parameters;
  static constexpr std::string_view name = "microservice";
  static constexpr std::string_view summary =
      "Application server: threads, queues, retries, circuit breakers (Tomcat, gRPC).";
  static constexpr bool stationary = true;

  static const ParameterTable<Parameters>& parameters();
  static void settle(Parameters& parameters, const ServiceView& service, Settlement& out);
  static Figures figures(const Parameters& parameters);
  static std::optional<std::int64_t> window(const Parameters& parameters) {
    return parameters.window;
  }

  Microservice(Context& context, const Parameters& parameters);

  Task<Response> serve(Request request) override;
  void cancel(const Cancellation& cancellation) override { server_.cancel(cancellation); }
  void reconfigure() override { server_.reconfigure(); }

 private:
  Task<Response> publish(Request request, Response answer);
  Task<Response> ask_behind(const Request& request);
  Task<Response> ask_many(Request request);
  Task<Response> ask_for_data(const Request& request);
  Error refuse_if_pointless(const Request& request);
  Duration work_of(const Request& request);
  Response answer_to(const Request& request) const;

  const Parameters& parameters_;
  serving::Server server_;
  std::vector<std::unique_ptr<Caller>> behind_;  ///< the one with the data first
  std::vector<std::unique_ptr<Caller>> brokers_;
  std::optional<LookAside> look_aside_;
  std::optional<Composition> page_;  ///< if several are asked
};

}  // namespace faultline::microservice
