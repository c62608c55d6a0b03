// How a real driver picks a node (ClientPolicy::discovery): by the roles that the nodes report. It
// takes the place of NodeSelection and NodeHealth.
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "sim/components/replication/waiting.hpp"
#include "sim/components/rpc/client_policy.hpp"
#include "sim/components/rpc/library/hello.hpp"
#include "sim/components/rpc/peers.hpp"
#include "sim/core/flat_map.hpp"
#include "sim/core/random.hpp"
#include "sim/core/task.hpp"
#include "sim/model/exchange.hpp"
#include "sim/model/request.hpp"

namespace faultline {

struct Upstream;

class ClientLibrary : public Peers {
 public:
  /// Precondition: the policy has a discovery.
  static std::shared_ptr<ClientLibrary> make(const ClientPolicy& policy, Endpoint& client,
                                             const Upstream& store);
  ClientLibrary(const ClientPolicy& policy, Endpoint& client, const std::vector<EndpointId>& nodes);

  /// The sessions of a workload stand for many processes. If a process has only one connection,
  /// they are dealt to one process for each of the nearest nodes.
  ClientLibrary& process_of(std::uint32_t session);
  /// The node that can take the request now, if there is one. It avoids `tried` if it can. A search
  /// that this begins has `timeout` where the policy has none.
  std::optional<EndpointId> pick(const Request& request, EndpointId tried, Duration timeout);
  /// It works like pick(), but waits for up to `wait`.
  Task<std::optional<EndpointId>> wait_for_node(const Request& request, EndpointId tried,
                                                Duration timeout, Duration wait);
  /// Another node has answered first. The driver still waits for this one, as `replies` shows it.
  void await_straggler(const PeerRequest& request, Replies<Response> replies, Duration timeout);
  /// Returns a node whose connection blocks requests, if there is one.
  EndpointId stalled_node() const;

  void mark_down(EndpointId node) override;
  bool is_last_resort(EndpointId node) const override;
  void sending(EndpointId node, bool reads) override;
  void ended(const PeerRequest& request, const Response* response) override;

 protected:
  struct Connection {
    EndpointId node{};
    Duration distance{};
    std::optional<ServerRole> role{};  ///< as last reported; none while it is closed
    bool stalled = false;              ///< requests queue behind something that has no answer
    Time last_answer = Time::min();
    std::size_t in_flight = 0;

    bool takes(bool reads) const { return role && role->takes(reads); }
    bool leads() const { return role && role->leader == node; }
  };
  /// Stands for a stream of role changes, and for the traffic that would show a dead connection.
  static constexpr Duration poll_interval = std::chrono::milliseconds(500);

  /// An answer, or a connect that has timed out, has closed it.
  virtual void closed(Connection& /*connection*/, bool /*was_silent*/) {}
  /// Null while there is no connection for such a request.
  virtual Connection* choose(const Request& request, EndpointId tried, Duration timeout) = 0;
  /// A request has timed out, and the connection has answered nothing since it was sent.
  virtual void timed_out(Connection& /*connection*/, Time /*sent*/) {}

  /// Opens the connection, or leaves it closed.
  Task<> open(Connection& connection, Duration timeout);
  /// Asks for the role again, and closes the connection after silence_timeout, of which `silent`
  /// has passed already.
  Task<> refresh(Connection& connection, Duration silent = {});
  /// The pause after so many attempts to connect have failed in a row.
  Duration reconnect_delay(int failures);
  /// Null if it is no node of the service.
  Connection* connection_to(EndpointId node);
  /// The task keeps the library alive.
  void run_in_background(Task<> task);
  void wake_requests() { waiting_.reached(++changes_); }
  /// No host would do, in a search that took `search_time`. A request that came during the search
  /// would have made its own, and so waits as long.
  void fail_requests(bool reads, Duration search_time);

  RandomStream choices_;
  /// The nearest node first, and then the others in the order of their numbers.
  std::vector<Connection> connections_;

 private:
  Task<> ask_role(Connection& connection, Duration timeout, bool connects);

  WaitingLine<std::uint64_t> waiting_;  ///< for the next change
  std::uint64_t changes_ = 0;
  std::int64_t dead_connections_ = 0;  ///< Each of these will fail one request.
  struct Failure {
    std::uint64_t change = 0;
    Duration search_time{};
  };
  std::array<Failure, 2> failures_{};  ///< the latest of writes, and of reads
  std::vector<std::shared_ptr<ClientLibrary>> other_processes_;
  FlatMap<std::uint32_t, std::size_t> process_numbers_;  ///< by session; 0 is this one
};

/// For the discoveries round_robin and monitor (every_node.cpp).
std::shared_ptr<ClientLibrary> connect_to_every_node(const ClientPolicy& policy, Endpoint& client,
                                                     const std::vector<EndpointId>& nodes);
/// For token_aware (token_aware.cpp). The monitor of `store` must be TokenAware.
std::shared_ptr<ClientLibrary> connect_to_replicas(const ClientPolicy& policy, Endpoint& client,
                                                   const Upstream& store);
/// For host_list and sentinel (one_node.cpp).
std::shared_ptr<ClientLibrary> connect_to_one_node(const ClientPolicy& policy, Endpoint& client,
                                                   const std::vector<EndpointId>& nodes);

}  // namespace faultline
