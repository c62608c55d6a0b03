// A name: whoever has it in front of him asks it for addresses, and then goes there himself.
//
//     client -> name server: who is it?      <- "10.0.0.7, for 60 s"
//     client -> 10.0.0.7, again and again    ... until the 60 s are over
//
// So nothing stands in the way of requests, and nothing can be done about them either: what an
// answer once said holds until its *time to live* has passed, whatever happens to the address
// (Mockapetris, RFC 1034 and 1035).
//
// 1. Who answers. An *authoritative* server knows the addresses of the services behind it. If these
//    are name servers themselves, as behind the root and behind "com", its answer is a *referral*:
//    ask there. A *recursive* one asks its way through referrals for others, and keeps what it has
//    heard; a client's library, the *stub*, does the same for its machine
//    (components/naming/resolver.hpp). `upstream` is the way of a question: client -> resolver ->
//    root -> com -> example.com -> shop.
//
// 2. What keeping is worth. Of a name that is asked for at a rate of L and kept for T after each
//    miss, LT / (1 + LT) of the lookups are hits (Jung, Berger and Balakrishnan, "Modeling
//    TTL-based internet caches", INFOCOM 2003): most of what there is to gain is gained with a
//    short T.
//
// 3. What it costs. When the answer changes, a machine that asks its servers at a rate of L still
//    has the old one, s later, with a probability of LT / (1 + LT) * (1 - s / T): it falls
//    linearly, to nothing after T, and whoever had one loses T / 2 in the mean. (Lookups are spread
//    evenly over time if each machine goes by its own clock; behind one resolver all that it serves
//    change at once, since it hands on what is left of the time.) Who keeps addresses longer than
//    told, `min_ttl`, comes last.
//
// 4. Which addresses an answer has (`answers`): records.hpp. Health checks (`check_`) leave out who
//    is dead; this is all that fail-over by DNS is: a check, a few times, and then T.
//
// 5. "There is none" is an answer as well, and is kept for `negative_ttl` (RFC 2308). If nobody
//    answers there is nothing to keep, and what has expired may serve (`serve_stale`, RFC 8767).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "models/naming/dns/events.hpp"
#include "models/naming/dns/records.hpp"
#include "sim/components/naming/resolver.hpp"
#include "sim/model/catalog.hpp"

namespace faultline::dns {

/// See parameters() for meanings, ranges and defaults in words.
struct Parameters {
  bool recursive = false;
  Rule answers = Rule::all;
  std::string weights;
  Duration ttl = std::chrono::seconds(60);
  Duration negative_ttl = std::chrono::seconds(60);
  HealthSettings check;
  bool fails_open = true;
  ResolverSettings resolver{.timeout = std::chrono::seconds(1), .attempts = 3};
  ResolverSettings client;
  Distribution work = Distribution::constant(20e-6);
};

class Dns : public ModelNode<Dns> {
 public:
  using Parameters = dns::Parameters;
  static constexpr std::string_view name = "dns";
  static constexpr std::string_view summary =
      "DNS with TTLs, resolvers, and weighted, geo or failover records (Route 53).";

  static const ParameterTable<Parameters>& parameters();
  static void settle(Parameters& parameters, const ServiceView& service, Settlement& out);
  static const Figures& figures();
  /// Clients go wherever it tells them.
  static bool passes_on(const Parameters&, std::size_t, OperationKind) { return true; }
  static const ResolverSettings& resolver(const Parameters& parameters) {
    return parameters.client;
  }

  Dns(Context& context, const Parameters& parameters);

  void start() override;
  Task<Addresses> look_up(EndpointId from) override;
  /// Of a request that went to a server that is out of reach, while another is in reach.
  Obstacle obstacle(const Inquiry& inquiry) const override;
  /// It knows addresses, and nothing else.
  Task<Response> serve(Request) override { co_return refused(Error::unavailable); }

 private:
  Task<Addresses> ask_others();
  Addresses from_records(EndpointId from);
  void checked(std::size_t server, std::optional<bool> wants_requests);

  const Parameters& parameters_;
  const bool refers_;  ///< to other name servers
  std::optional<Records> records_;
  std::optional<Resolver> others_;  ///< whom a recursive one asks, instead of records
  std::uint64_t turn_ = 0;
};

}  // namespace faultline::dns
