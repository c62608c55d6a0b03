// The client of a service, for workloads and for the nodes in front of it: which of its nodes it
// asks, how long it waits, how often it tries again, and when it does not even ask.
//
//   Caller store(context, context.service().upstreams.front(), parameters.call);
//   co_return co_await store.call(request);                 // what to tell whoever asked
//
// rpc_call.hpp makes each call, and spares a hot path the task.
//
// An attempt is answered well, refused (it did not happen and will not) or undecided. The first
// good answer is passed on. If there is none, a write is undecided as soon as one attempt was,
// whatever the last one said; a read that brought nothing has done nothing, so it is refused.
//
// Unless it is naive, it avoids nodes that have failed (node_health.hpp). A request that no node
// has taken (a refused connection, a replica without a leader), and a read whose connection was
// reset, go to the next node at once: that is a failover, and uses up no retry. Every client
// follows a redirect to the leader (redirect.hpp).
//
// What stands between a hiccup behind and an outage in front:
//   retry_*           others are asked after a while; see components/overload/backoff.hpp for the
//   wait retry_budget      but no more than a share of requests, or retries keep down what is down
//   breaker_*         who fails too often is not asked for a while
//   bulkhead          so many calls at once, and no more: a slow service keeps busy what it may
//                     and leaves the rest to others, as a leak fills one compartment of a ship
//                     (Nygard, "Release It!", 2007). Of random calls of which there would be a at
//                     once in the mean, n places refuse a share of B(n, a): Erlang's loss formula
//                     (1917)
//   hedge_quantile    who takes longer than most is raced by another (Dean and Barroso 2013)
//   tie_after         two are asked from the start, and whoever begins tells the other to drop it:
//                     a request waits in the shorter of two queues, and is done once. Each is told
//                     of its twin. Sent at once, both begin if both are idle; sent later by twice
//                     the time between two nodes, the news is there before the request (also there)
//   cancels           who was overtaken is told, and need not go on
//   deadlines         nobody works for whoever has stopped waiting
// And a service behind can have those in front wait for it: window.hpp.
// A write that may have happened is not sent again unless `retry_writes` says so: it could happen
// twice, the second time over a newer one. A transaction never is.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>

#include "sim/components/naming/resolver.hpp"
#include "sim/components/overload/circuit_breaker.hpp"
#include "sim/components/overload/hedging_delay.hpp"
#include "sim/components/overload/retry_budget.hpp"
#include "sim/components/rpc/node_selection.hpp"
#include "sim/components/rpc/registered_nodes.hpp"
#include "sim/components/rpc/settings.hpp"
#include "sim/components/rpc/window.hpp"
#include "sim/components/transport/connect.hpp"
#include "sim/model/context.hpp"

namespace faultline {

class ClientLibrary;

/// What one call may choose for itself. Connections, bulkhead, breaker and retry budget stay those
/// of its caller.
struct CallOptions {
  Duration timeout{};  ///< of one attempt
  int attempts = 1;
  bool retry_writes = false;
  /// A router holds a request for this long while the replicas have no leader, and uses up no
  /// attempt by that.
  Duration leader_timeout{};
};

class Caller {
 public:
  /// All must outlive the caller.
  Caller(Context& context, const Upstream& upstream, const CallSettings& settings);
  /// For the clients of a workload, who choose their candidates and connections themselves. They
  /// are told what went wrong as it is, and not as a service would pass it on.
  Caller(Endpoint& client, RandomStream& backoff, const Upstream& upstream,
         const CallSettings& settings);

  /// Asks the nodes in the order that the upstream's own rule gives (model/contact.hpp); if the
  /// upstream is a name, the addresses behind it, by the name's rule. To look them up takes no
  /// longer than an attempt may.
  Task<Response> call(const Request& request);
  Task<Response> call(const Request& request, const CallOptions& options);
  /// Asks `candidates`, which must live until the answer.
  Task<Response> call(const Request& request, Candidates& candidates, const CallOptions& options);

  /// Null for a naive client, for a client library, and where there is only one node.
  NodeHealth* health() const { return health_; }
  CallOptions usual_options() const {
    return {settings_.timeout, settings_.retry.attempts, settings_.retry_writes};
  }
  /// Takes a retry from the budget, if there is one. Returns false if it is used up.
  bool withdraw_retry() { return !budget_ || budget_->withdraw(now()); }

 private:
  friend class RpcCall;

  Task<Response> call_by_name(Request request, CallOptions options);
  /// An RpcCall as a task.
  Task<Response> insist(Request request, Candidates* chosen, CallOptions options);
  void report(CircuitBreaker::Permit permit, bool well);
  [[gnu::always_inline]] bool may_hedge(const Request& request) const {
    return !alone_ && (hedging_ || settings_.hedge_after || settings_.tie_after) && request.reads();
  }
  std::optional<Duration> hedging_delay(const Request& request, Duration timeout) const;
  void emit(const EventKind& kind, std::uint64_t number = 0) {
    if (context_ != nullptr) context_->emit(kind, number);
  }
  [[gnu::always_inline]] void count_in_flight(std::int64_t change) {
    under_way_ += change;
    if (bulkhead_) bulkhead_->set_in_use(static_cast<double>(under_way_));
  }
  Time now() const { return endpoint_.queue().now(); }

  Endpoint& endpoint_;
  RandomStream& random_;
  Context* context_ = nullptr;  ///< null for the clients of a workload
  const CallSettings& settings_;
  TransportRef connections_;
  NodeOrder order_;
  RegisteredNodes registered_;
  EndpointId peer_;  ///< any node of the upstream
  bool alone_;       ///< there is no other node to ask
  bool replicas_;    ///< the nodes keep data
  std::shared_ptr<Peers> peers_;
  NodeHealth* health_ = nullptr;      ///< It is `peers_`, if the caller's own rule chooses nodes.
  ClientLibrary* library_ = nullptr;  ///< It is `peers_`, if a driver chooses them.
  std::uint64_t turn_ = 0;            ///< each node begins with another one of those behind
  std::int64_t under_way_ = 0;        ///< calls
  Windows windows_;  ///< They are those of the upstream, or else the pools of a named driver.
  std::unique_ptr<Resource> bulkhead_;       ///< null if there is none
  std::unique_ptr<Resource> breaker_meter_;  ///< likewise
  std::optional<Resolver> resolver_;         ///< of an upstream that is a name
  std::optional<RetryBudget> budget_;
  std::optional<CircuitBreaker> breaker_;
  std::optional<HedgingDelay> hedging_;
  double hedges_owed_ = 0;  ///< It has sent this many more hedges than its reads have paid for.
  std::unique_ptr<Driver> driver_;  ///< of an upstream that has one; it takes all calls
  bool stamps_writes_;  ///< The store's drivers do, and so does any other kind of client.
  const FrontDoor* front_door_;
};

/// What a request has another service do besides: a small read, for the same client.
Request beside(const Request& request, Key key);

}  // namespace faultline
