// Service discovery: the instances of a service come and go, and a registry knows where they are.
//
//     instance -> registry: "I am here", again and again     (heartbeats)
//     client   -> registry: who is there?                    <- addresses, good for a while
//     client   -> one of these, then the next                ... without the registry
//
// 1. Who registers. Here instances do it themselves: a library in the process of each says so when
//    it starts, and holds a *lease* that each heartbeat renews (leases.hpp). So nobody has to
//    notice a death: heartbeats end with the process, stand still while that does, and do not
//    arrive if it is cut off. They tell that it lives and whether it wants requests, not that it is
//    of any use. (Somebody else may look after instances instead, a platform that checks them from
//    outside: that is a `dns` with `check_every`.)
//
// 2. How long a dead one is asked. Its last heartbeat was H / 2 ago in the mean, if they come every
//    H, and its lease is good for L after that. Whoever has looked it up before that ends still has
//    it for up to T, as with any name (models/naming/dns): at R requests a second from each client,
//    those of RT / (1 + RT) * T / 2 go to the old list. So of n instances, asked in turn, one dead
//    one spoils what comes in
//        (L - H / 2 + RT / (1 + RT) * T / 2) / n
//    seconds. One that says that it leaves spoils only the last part; retries hide all of it.
//
// 3. Who looks up. *Client-side*: every client has the registry as its target, or every service as
//    its upstream, keeps a list and chooses from it. *Server-side*: clients know a `proxy`, and
//    that has the registry upstream: one more hop, and one list for all, which can be as fresh as
//    one asker may have it (Richardson, "Microservices Patterns", 2018, chapter 3).
//
// 4. When the registry hears nobody, it is probably the one that is cut off. With
//    `self_preservation` it then strikes nobody off; nor will it in a fleet so small that one dead
//    instance is too many (Netflix's Eureka: 15 %, so less than seven).
//
// 5. Several registries. *Peers* pass on what they hear, once, and each judges by itself: any of
//    them answers, in any part of a cut network, with what it knows there; Eureka is that. Or they
//    keep the leases in a store behind them, as SkyDNS does in etcd: all say the same, and those
//    who cannot reach the store say nothing (compare ZooKeeper's ephemeral nodes: Hunt et al.,
//    USENIX ATC 2010). Clients then go on with what they know, for `client_serve_stale`.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "models/naming/service_discovery/events.hpp"
#include "models/naming/service_discovery/leases.hpp"
#include "sim/components/naming/resolver.hpp"
#include "sim/components/rpc/caller.hpp"
#include "sim/model/catalog.hpp"

namespace faultline::service_discovery {

/// See parameters() for meanings, ranges and defaults in words. Spans of time are those of Eureka.
struct Parameters {
  Duration heartbeat = std::chrono::seconds(30);
  Duration lease = std::chrono::seconds(90);
  std::optional<double> self_preservation{};
  Duration timeout = std::chrono::seconds(1);
  Duration ttl = std::chrono::seconds(30);
  Contact contact = Contact::round_robin;
  ResolverSettings client{
      .timeout = std::chrono::seconds(1), .attempts = 3, .serve_stale = std::chrono::hours(24)};
  Distribution work = Distribution::constant(20e-6);
};

/// From an instance.
struct Heartbeat {
  static constexpr std::string_view name = "heartbeat";
  using Reply = struct Heard;
  std::uint32_t instance = 0;
  bool ready = true;  ///< it wants requests
};
struct Heard {
  static constexpr std::string_view name = "heard";
  bool well = true;
  bool accepted() const { return well; }
};
/// From the registry that has heard it.
struct PassedOn {
  static constexpr std::string_view name = "heartbeat passed on";
  using Reply = void;
  Heartbeat heartbeat;
};
/// From a registry that has been away.
struct WhoIsThere {
  static constexpr std::string_view name = "who is there";
  using Reply = struct Registered;
};
struct Registered {
  static constexpr std::string_view name = "registered";
  Bytes bytes() const { return 16 * silences.size(); }
  bool accepted() const { return known; }

  bool known = false;                                        ///< else it has been away itself
  std::vector<std::pair<std::uint32_t, Duration>> silences;  ///< by instance: since it was heard
};

class ServiceDiscovery : public ModelNode<ServiceDiscovery> {
 public:
  using Parameters = service_discovery::Parameters;
  static constexpr std::string_view name = "service_discovery";
  static constexpr std::string_view summary =
      "Service registry with heartbeats and leases (Eureka, Consul).";

  static const ParameterTable<Parameters>& parameters();
  static void settle(Parameters& parameters, const ServiceView& service, Settlement& out);
  static const Figures& figures();
  static const ResolverSettings& resolver(const Parameters& parameters) {
    return parameters.client;
  }

  ServiceDiscovery(Context& context, const Parameters& parameters);

  void start() override;
  Task<Addresses> look_up(EndpointId from) override;
  /// Of a request that went to an instance that is out of reach, while another is in reach.
  Obstacle obstacle(const Inquiry& inquiry) const override;
  /// It knows addresses, and nothing else.
  Task<Response> serve(Request) override { co_return refused(Error::unavailable); }
  bool ready() const override { return ready_; }

  using ModelNode::on;
  Task<Heard> on(EndpointId from, Heartbeat heartbeat);
  void on(EndpointId from, PassedOn heard);
  Registered on(EndpointId from, WhoIsThere) const;

 private:
  void introduce_instances();
  Task<> begin_with_all();
  Task<> catch_up();
  void take(Heartbeat heartbeat);
  void expire();
  // ---- with a store: store.cpp
  Task<Heard> write_down(Heartbeat heartbeat);
  Task<bool> read_store();

  Time elapsed() const { return context_.elapsed(); }

  const Parameters& parameters_;
  const Upstream& instances_;
  const CallSettings store_calls_;
  std::optional<Caller> store_;  ///< nothing: the registries are peers
  Leases leases_;
  bool ready_ = true;      ///< it knows who is there, or has a store that does
  bool informed_ = false;  ///< with a store: it knew who was there, so that changes are news
  std::uint64_t turn_ = 0;
};

}  // namespace faultline::service_discovery
