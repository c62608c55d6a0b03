// What a client's driver knows of the nodes of a service: which to avoid, and which one leads.
//
// A node is *down* once it refuses or resets a connection, or lets a request time out and has
// answered nothing else since that request was sent. The driver probes it in the background, at
// once and then every second, and uses it again when it answers. No request is spent on that.
//
// A replica is *failing*, for reads or for writes, once it has failed five of them in a row (one,
// if it says that it knows no leader): it is up, but cut off from its peers. Probes cannot tell, so
// it gets a trial request now and then, at most one in a hundred, and is used again if that
// succeeds.
//
// A leader that sends reads to its followers is their *last resort*. The driver asks for its role
// every second, until it takes reads like any other node.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <optional>

#include "sim/components/rpc/peers.hpp"
#include "sim/core/flat_map.hpp"
#include "sim/model/contact.hpp"

namespace faultline {

class NodeHealth final : public Peers {
 public:
  /// The best first.
  enum class Status : std::uint8_t { healthy, last_resort, failing, down };

  /// `client` sends the probes, which wait for `timeout`. `replicas`: whether the nodes keep data.
  /// The errors of other nodes usually come from a service behind all of them.
  NodeHealth(Endpoint& client, const ClientPolicy& policy, Duration timeout, bool replicas)
      : Peers(client, policy), timeout_(timeout), replicas_(replicas) {}

  /// Whether there is no node to avoid.
  bool all_healthy() const { return down().empty() && failing_ == 0 && last_resorts_ == 0; }
  /// A failing node counts as healthy while its trial request is due.
  Status status(EndpointId node, bool reads) const;
  bool is_last_resort(EndpointId node) const override {
    return last_resorts_ > 0 && records_.contains(node) && records_.at(node).last_resort;
  }
  /// The node among `nodes` to which the others have forwarded such requests, unless it has failed.
  std::optional<EndpointId> leader(const NodeOrder& nodes, bool reads) const;

  /// Counts the requests that avoid a node, so that they take turns among the others.
  std::uint64_t next_detour() { return detours_++; }

  void mark_down(EndpointId node) override;
  void sending(EndpointId node, bool reads) override;
  void ended(const PeerRequest& request, const Response* response) override;
  /// One of `nodes` has forwarded a request to `leader`.
  void follow(const NodeOrder& nodes, bool reads, EndpointId leader);

 private:
  /// The errors of one node, for reads or for writes.
  struct Errors {
    int in_a_row = 0;
    Time last_success = Time::min();
    Time trial_at{};                  ///< A failing node gets no trial request before this time.
    std::uint64_t trial_request = 0;  ///< Nor does it get one before this many requests in all.
  };
  struct Record {
    Time last_heard = Time::min();
    bool names_itself = false;  ///< It claims to lead for both reads and writes.
    bool last_resort = false;
    std::array<Errors, 2> errors{};
  };

  Record* find(EndpointId node);
  void count_success(Errors& errors);
  void count_error(EndpointId node, bool reads, Errors& errors, int weight);
  void postpone_trial(EndpointId node, bool reads);
  void forget_leader(EndpointId node, bool reads);
  Task<> probe(std::weak_ptr<Peers> owner, Endpoint& client, EndpointId node);
  Task<> watch_role(std::weak_ptr<Peers> owner, Endpoint& client, EndpointId node);
  Duration probe_timeout(EndpointId node) const;

  Duration timeout_;
  bool replicas_;
  FlatMap<EndpointId, Record> records_;
  std::size_t failing_ = 0;
  std::size_t last_resorts_ = 0;
  std::uint64_t detours_ = 0;
  std::array<std::uint64_t, 2> requests_{};
  /// By the first node of a replica group: a client of shards talks to several.
  std::array<FlatMap<EndpointId, EndpointId>, 2> leaders_;
};

}  // namespace faultline
