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

#include <algorithm>
#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "sim/components/naming/resolver.hpp"
#include "sim/core/flat_map.hpp"
#include "sim/model/contact.hpp"
#include "sim/model/endpoint.hpp"
#include "sim/model/request.hpp"

namespace faultline {

class NodeHealth final : public Reachability, public std::enable_shared_from_this<NodeHealth> {
 public:
  /// The best first.
  enum class Status : std::uint8_t { healthy, last_resort, failing, down };

  /// `client` sends the probes, which wait for `timeout`. `replicas`: whether the nodes keep data.
  /// The errors of other nodes usually come from a service behind all of them.
  NodeHealth(Endpoint& client, Duration timeout, bool replicas)
      : client_(client), timeout_(timeout), replicas_(replicas) {}

  /// Whether there is no node to avoid.
  bool all_healthy() const { return down_.empty() && failing_ == 0 && last_resorts_ == 0; }
  const std::vector<EndpointId>& down() const { return down_; }
  bool is_down(EndpointId node) const override { return std::ranges::contains(down_, node); }
  /// A failing node counts as healthy while its trial request is due.
  Status status(EndpointId node, bool reads) const;
  bool is_last_resort(EndpointId node) const {
    return last_resorts_ > 0 && records_.contains(node) && records_.at(node).last_resort;
  }
  /// The node among `nodes` to which the others have forwarded such requests, unless it has failed.
  std::optional<EndpointId> leader(const NodeOrder& nodes, bool reads) const;

  /// Counts the requests that avoid a node, so that they take turns among the others.
  std::uint64_t next_detour() { return detours_++; }

  void mark_down(EndpointId node) override;
  /// A request is about to be sent.
  void sending(EndpointId node, bool reads);
  /// A request that was sent at `sent` has ended: with `response`, or null for a timeout.
  void ended(EndpointId node, bool reads, Time sent, const Response* response);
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
    bool down = false;
    bool last_resort = false;
    std::array<Errors, 2> errors{};
  };

  Record* find(EndpointId node);
  void count_success(Errors& errors);
  void count_error(EndpointId node, bool reads, Errors& errors, int weight);
  void postpone_trial(EndpointId node, bool reads);
  void forget_leader(EndpointId node, bool reads);
  static Task<> probe(std::weak_ptr<NodeHealth> owner, Endpoint& client, EndpointId node,
                      Duration timeout);
  static Task<> watch_role(std::weak_ptr<NodeHealth> owner, Endpoint& client, EndpointId node,
                           Duration timeout);
  void run_in_background(decltype(probe)& check, EndpointId node);
  Time now() const { return client_.queue().now(); }

  Endpoint& client_;
  Duration timeout_;
  bool replicas_;
  FlatMap<EndpointId, Record> records_;
  std::vector<EndpointId> down_;
  std::size_t failing_ = 0;
  std::size_t last_resorts_ = 0;
  std::uint64_t detours_ = 0;
  std::array<std::uint64_t, 2> requests_{};
  /// By the first node of a replica group: a client of shards talks to several.
  std::array<FlatMap<EndpointId, EndpointId>, 2> leaders_;
};

}  // namespace faultline
