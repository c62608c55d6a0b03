// The clients of a workload: their sessions, and the way of each request to a node of the target.
//
//   Request request = clients.request(session, kind, key);
//   clients.log().begin(request, clients.region_of(session), now);
//   const bool done = clients.log().end(request.operation, co_await clients.call(session,
//   request));
//
// One endpoint stands for all clients of a region or a zone. An operation is a task there, which
// calls the service as other services do (sim/components/rpc/caller.hpp).
//
// Maps. If clients find their data by themselves, each session has a copy of the map, which may be
// old (model/key_map.hpp). A redirected client asks again at once, as a send and not a retry.
//
// Names. If the target is a name, each session is a machine of its own that looks it up, keeps the
// addresses for as long as it may, and asks these, in their order unless the workload has a rule.
// An operation whose target has no address has failed.
#pragma once

#include <cstdint>
#include <list>
#include <memory>
#include <optional>
#include <vector>

#include "sim/components/rpc/rpc_call.hpp"
#include "sim/components/transport/connect.hpp"
#include "sim/scenario/workload/operation_log.hpp"
#include "sim/scenario/workload/token_cache.hpp"
#include "sim/scenario/workload/workload.hpp"

namespace faultline {

struct TokenAware;

class Clients {
 public:
  explicit Clients(const WorkloadContext& context);
  Clients(const Clients&) = delete;
  Clients& operator=(const Clients&) = delete;
  /// Ends the tasks of all endpoints.
  ~Clients();

  SessionPool& sessions() { return sessions_; }
  const SessionPool& sessions() const { return sessions_; }
  /// How many endpoints there are; SessionPool::Session::client is one of them.
  std::size_t sites() const { return clients_.size(); }
  /// Where the tasks of a session run.
  Endpoint& endpoint_of(std::size_t session) { return home_of(session).endpoint; }
  std::uint16_t region_of(std::size_t session) { return home_of(session).region; }
  OperationLog& log() { return log_; }

  /// A request with what the session knows: its token and the version of its shard map.
  Request request(std::size_t session, OperationKind kind, Key key);
  /// Sends a request that has begun in the log until it is answered or given up. `request` lives in
  /// the frame of the task that waits for this one. `draw` picks a node where that is left to
  /// chance.
  Task<Response> call(std::size_t session, Request& request, std::uint64_t draw,
                      const CallOptions* options = nullptr);
  /// Like call(), for a transaction in which each statement is a request.
  Task<Response> transact(std::size_t session, Request whole, std::uint64_t draw);
  /// call() without a task, which changes the request as RpcCall does. Not if the target is a name.
  class Call;
  bool target_is_name() const { return name_.has_value(); }

  /// While their host is down, sessions send from the nearest sites that are up, if there are any,
  /// but still count for their own site. They return gradually, to a restarted driver.
  void schedule_crash(const std::vector<HostId>& hosts, Time from, Time to);

  void add_streams(StreamDigests& digests) const;

 private:
  /// All clients of one region or zone.
  struct Client {
    Client(Clients& all, const ClientSite& site, HostId host, NodeOrder nodes);

    Caller& caller() { return callers.back(); }

    Endpoint endpoint;
    /// A new one for each restart and each new retry budget. The earlier ones finish their calls.
    std::list<Caller> callers;
    std::uint16_t region;
    NodeOrder order;
    RegisteredNodes registered;
    std::vector<std::optional<NodeOrder>> copies;  ///< It caches each shard's nodes by number.
    std::vector<TransportRef> connections;         ///< by session, if they have any
    int crashes = 0;                               ///< in force now
    std::vector<std::size_t> substitutes;          ///< the sites that its sessions have moved to
    Time restarted{};
  };
  /// What a session knows of the addresses behind the target's name.
  struct Bearings;

  Client& home_of(std::size_t session) { return *clients_[sessions_[session].client]; }
  /// The site from which a session sends now.
  Client& client_of(std::size_t session) {
    Client& home = home_of(session);
    return home.substitutes.empty() ? home : substitute_for(session);
  }
  Client& substitute_for(std::size_t session);
  static void on_crash(void* clients, std::uint64_t site);
  static void on_restart(void* clients, std::uint64_t site);
  void choose_substitutes();
  Task<Response> call_once(std::size_t session, Request request, std::uint64_t draw);
  Task<Response> read_at_replica(std::size_t session, Request whole, std::uint64_t draw);
  Route begin_call(std::size_t session, const Request& request, std::uint64_t draw);
  const NodeOrder& nodes_for(std::size_t session, const Request& request);
  bool may_be_lost() const { return map_ && map_->changes(); }
  void follow_changes();
  Transport* transport_of(std::size_t session);
  const NodeOrder& nodes_of_copy(Client& client, std::uint32_t copy);
  Task<bool> look_up(std::size_t session, Route& route);

  World& world_;
  const WorkloadSettings& settings_;
  const WorkloadSettings* current_;  ///< It includes the changes so far.
  CallSettings calls_;
  Upstream called_;
  TokenAware* ring_ = nullptr;  ///< null unless the key decides which node is asked
  OperationLog log_;
  RandomStream backoff_;
  std::vector<std::unique_ptr<Client>> clients_;
  std::unique_ptr<KeyMap> map_;                      ///< null: clients ask the nodes of the target
  Upstream behind_;                                  ///< The shard map leads to these nodes.
  std::optional<Upstream> name_;                     ///< the target, if it is a name
  std::vector<std::unique_ptr<Bearings>> bearings_;  ///< by session, once it has looked up the name
  SessionPool sessions_;
  TokenCache tokens_;
};

/// A workload whose clients can crash with their site.
class WithClients {
 public:
  virtual ~WithClients() = default;
  virtual Clients& clients() = 0;
};

/// Awaited as an RpcCall is. Counts the attempts of an operation, and keeps the session's token and
/// shard map up to date.
class Clients::Call final : private NodeSelection {
 public:
  Call(Clients& all, std::size_t session, Request& request, std::uint64_t draw);

  bool await_ready() const { return false; }
  template <class Promise>
  std::coroutine_handle<> await_suspend(std::coroutine_handle<Promise> task) {
    return call_.await_suspend(task);
  }
  const Response& await_resume() {
    const Response& response = call_.await_resume();
    if (!response.token.empty()) remember_token(response);
    return response;
  }

 private:
  friend class Clients;
  Call(Clients& all, std::size_t session, Request& request, const Route& route,
       const CallOptions* options = nullptr);

  std::optional<EndpointId> next() override;
  void ended(EndpointId node, Ending ending, Duration took) override;
  bool redirected(Request& request, const MapNews& update) override;
  void remember_token(const Response& response);

  Clients& all_;
  std::size_t session_;
  Request& request_;
  RpcCall call_;
};

}  // namespace faultline
