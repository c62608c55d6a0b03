// What one client process knows of the nodes of a service: which connections are idle and since
// when, and which nodes it holds to be down. NodeHealth and ClientLibrary add how it picks a node.
//
// Handshakes, tests of connections and keep-alives that would be answered at once are not
// simulated. To know which those are, this is the one part of a client that looks at the world.
#pragma once

#include <algorithm>
#include <memory>
#include <vector>

#include "sim/core/flat_map.hpp"
#include "sim/core/task.hpp"
#include "sim/model/endpoint.hpp"
#include "sim/model/request.hpp"

namespace faultline {

struct ClientPolicy;

/// A request that is about to be sent to a node, or has been.
struct PeerRequest {
  EndpointId node;
  Time at;
  bool reads = false;
  EndpointId leader = no_endpoint;  ///< The node would forward it there.
  bool is_held = false;             ///< A router would hold it and send it again.
  bool chosen = false;              ///< The candidates chose this node.
};

inline bool is_connection_error(Error error) {
  return error == Error::connection_refused || error == Error::connection_reset;
}

class Peers : public std::enable_shared_from_this<Peers> {
 public:
  Peers(Endpoint& client, const ClientPolicy& policy);
  virtual ~Peers();

  const ClientPolicy& policy() const { return *policy_; }
  const std::vector<EndpointId>& down() const { return down_; }
  bool is_down(EndpointId node) const { return std::ranges::contains(down_, node); }
  /// A client that avoids no node keeps no such mark.
  virtual void mark_down(EndpointId /*node*/) {}
  /// Whether `node` has said that it takes reads only if no other node does.
  virtual bool is_last_resort(EndpointId /*node*/) const { return false; }

  virtual void sending(EndpointId /*node*/, bool /*reads*/) {}
  /// `response` is null if the node has sent none.
  virtual void ended(const PeerRequest& /*request*/, const Response* /*response*/) {}

  /// Whether a request can leave at once. If not, it needs connect().
  bool take_connection(EndpointId node) { return !has_pool_ || take_from_pool(node); }
  /// Tests an idle connection or opens one. False after the policy's timeout, or after `limit`.
  Task<bool> connect(EndpointId node, Duration limit);
  /// A request has been answered, or a connection was opened for later ones.
  void release_connection(EndpointId node) {
    if (has_pool_) return_to_pool(node);
  }
  /// A request has timed out.
  void close_connection(EndpointId node);
  bool refuses(EndpointId node) const {
    return client_.world().endpoint(node).refuses_connections();
  }
  /// The connection that all requests to `node` share; null if there is none.
  Transport* shared_connection(EndpointId node) const;

  /// How often a request that waits for its answer asks is_broken().
  Duration check_period() const { return check_period_; }
  /// Whether the request has lost its connection: to the client's monitor, to a reset by a host
  /// that has restarted, or to TCP's own timeout.
  bool is_broken(const PeerRequest& request);
  /// Whether a timeout cannot expire, because only the paused server would enforce it.
  bool suspends_timeout(EndpointId node) const;
  /// The leader to which `node` would forward a request, if that matters for is_down().
  EndpointId leader_behind(EndpointId node) const;

 protected:
  /// Returns whether that has changed. The idle connections of a node that is down are closed.
  bool set_down(EndpointId node, bool is_down);
  /// Whether a request to `node` would need connect().
  bool must_connect(EndpointId node);
  bool is_paused(EndpointId node) const { return client_.world().endpoint(node).paused(); }
  /// A request begins to open another connection to `node`.
  virtual void opening(EndpointId /*node*/) {}
  /// Runs until the client's process ends, as part of no request.
  void spawn_apart(Task<> task);
  Time now() const { return client_.queue().now(); }

  Endpoint& client_;
  const std::unique_ptr<ClientPolicy> policy_;

 private:
  bool take_from_pool(EndpointId node);
  void return_to_pool(EndpointId node);
  bool is_unreachable(EndpointId node) const;

  const bool has_pool_;
  Duration check_period_ = Duration::max();
  std::vector<EndpointId> down_;
  FlatMap<EndpointId, std::vector<Time>> idle_;  ///< The last uses of connections ascend.
};

}  // namespace faultline
