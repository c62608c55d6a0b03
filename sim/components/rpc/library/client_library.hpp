// "client": "driver": the connections of one client process to the nodes of a service, managed as a
// real client library does (settings.hpp). It takes the place of node selection and NodeHealth;
// timeouts, retries and circuit breakers stay the caller's.
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "sim/components/replication/waiting.hpp"
#include "sim/components/rpc/library/hello.hpp"
#include "sim/components/rpc/library/settings.hpp"
#include "sim/core/flat_map.hpp"
#include "sim/core/random.hpp"
#include "sim/core/task.hpp"
#include "sim/model/request.hpp"

namespace faultline {

struct Upstream;

class ClientLibrary : public std::enable_shared_from_this<ClientLibrary> {
 public:
  /// `settings` and `client` must outlive it.
  static std::shared_ptr<ClientLibrary> make(const LibrarySettings& settings, Endpoint& client,
                                             const std::vector<EndpointId>& nodes);
  ClientLibrary(const LibrarySettings& settings, Endpoint& client,
                const std::vector<EndpointId>& nodes);
  ClientLibrary(const ClientLibrary&) = delete;
  ClientLibrary& operator=(const ClientLibrary&) = delete;
  virtual ~ClientLibrary() = default;

  const LibrarySettings& settings() const { return settings_; }
  /// The sessions of a workload stand for many processes. If a process has only one connection,
  /// they are dealt to one process for each of the nearest nodes.
  ClientLibrary& process_of(std::uint32_t session);
  /// The node for a request, as soon as a connection can carry it. None if none can in time.
  Task<std::optional<EndpointId>> node_for(bool reads, Duration timeout);
  /// Whether the pool has no idle connection to `node`, and opening one may take time.
  bool must_open(EndpointId node);
  /// Adds a connection to the pool. False after the connect timeout, or after `timeout`.
  Task<bool> open(EndpointId node, Duration timeout);
  void sending(EndpointId node);
  /// The connection that all requests to `node` share; null if there is none.
  Transport* transport_to(EndpointId node) const;
  /// A request that was sent at `sent` has ended: with `response`, or null for a timeout.
  void ended(EndpointId node, bool reads, Time sent, const Response* response);
  /// A token-aware library uses this instead of node_for(). It avoids `tried` if it can.
  virtual std::optional<EndpointId> coordinator_for(Key /*key*/, EndpointId /*tried*/) {
    return std::nullopt;
  }
  /// Whether it asks another node after this answer from the last of `asked` nodes.
  virtual bool retries(const Response& /*answer*/, int /*asked*/) const { return false; }
  /// Returns a node whose connection blocks requests, if there is one.
  EndpointId stalled_node() const;
  /// Whether `node` has said that it takes reads only if no other node does.
  bool is_last_resort(EndpointId node);

 protected:
  struct Connection {
    EndpointId node{};
    Duration distance{};
    std::optional<ServerRole> role{};  ///< as last reported; none while it is closed
    bool stalled = false;              ///< requests queue behind something that has no answer
    Time last_answer = Time::min();
    std::size_t in_flight = 0;
    std::size_t idle = 0;  ///< open connections in the pool

    bool takes(bool reads) const { return role && role->takes(reads); }
    bool leads() const { return role && role->leader == node; }
  };
  /// Stands for a stream of role changes, and for the traffic that would show a dead connection.
  static constexpr Duration poll_interval = std::chrono::milliseconds(500);

  /// The answer to a request has closed it.
  virtual void closed(Connection& /*connection*/) {}
  /// Null while there is no connection for such a request.
  virtual Connection* choose(bool reads, Duration timeout) = 0;
  /// A request has timed out, and the connection has answered nothing since it was sent.
  virtual void timed_out(Connection& /*connection*/, Time /*sent*/) {}
  /// A request begins to open another connection to the same node.
  virtual void opening(Connection& /*connection*/) {}

  /// Opens the connection, or leaves it closed.
  Task<> connect(Connection& connection, Duration timeout);
  /// Asks for the role again, and closes the connection after silence_timeout, of which `silent`
  /// has passed already.
  Task<> refresh(Connection& connection, Duration silent = {});
  /// The pause after so many attempts to connect have failed in a row.
  Duration reconnect_delay(int failures);
  /// Null if it is no node of the service.
  Connection* connection_to(EndpointId node);
  /// Runs until the client's process ends, as part of no request.
  void run_in_background(Task<> task);
  void wake_requests() { waiting_.reached(++changes_); }
  /// No host would do, in a search that took `search_time`. A request that came during the search
  /// would have made its own, and so waits as long.
  void fail_requests(bool reads, Duration search_time);
  Time now() const { return client_.queue().now(); }

  const LibrarySettings& settings_;
  Endpoint& client_;
  RandomStream choices_;
  /// The nearest node first, and then the others in the order of their numbers.
  std::vector<Connection> connections_;

 private:
  Task<> ask_role(Connection& connection, Duration timeout, bool connects);

  WaitingLine<std::uint64_t> waiting_;  ///< for the next change
  std::uint64_t changes_ = 0;
  struct Failure {
    std::uint64_t change = 0;
    Duration search_time{};
  };
  std::array<Failure, 2> failures_{};  ///< the latest of writes, and of reads
  std::vector<std::shared_ptr<ClientLibrary>> other_processes_;
  FlatMap<std::uint32_t, std::size_t> process_numbers_;  ///< by session; 0 is this one
};

/// For the discoveries round_robin and monitor (every_node.cpp).
std::shared_ptr<ClientLibrary> connect_to_every_node(const LibrarySettings& settings,
                                                     Endpoint& client,
                                                     const std::vector<EndpointId>& nodes);
/// For token_aware (token_aware.cpp). The monitor of `store` must be TokenAware.
std::shared_ptr<ClientLibrary> connect_to_replicas(Endpoint& client, const Upstream& store);
/// For host_list and sentinel (one_node.cpp).
std::shared_ptr<ClientLibrary> connect_to_one_node(const LibrarySettings& settings,
                                                   Endpoint& client,
                                                   const std::vector<EndpointId>& nodes);

}  // namespace faultline
