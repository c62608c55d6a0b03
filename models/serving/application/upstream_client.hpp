// A node's client library for one upstream. All steps share it, and so its connections, pool,
// bulkhead, circuit breaker and retry budget.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/components/rpc/caller.hpp"
#include "sim/components/rpc/client_policy.hpp"
#include "sim/components/rpc/connection_pool.hpp"
#include "sim/model/store_log.hpp"
#include "sim/model/token_aware.hpp"

namespace faultline::application {

/// An upstream that steps name.
struct Route {
  std::size_t upstream = 0;
  bool is_store = false;  ///< `pool_size` applies to it
  bool has_compare_and_set = false;
  /// If the client has a fixed shard map: the names of each shard's nodes, and how it picks one.
  std::vector<std::vector<std::string>> shards{};
  Contact shard_contact = Contact::nearest;
  const FrontDoor* shard_front_door = nullptr;
  ClientPolicy driver{};         ///< It is empty if the route has none.
  std::int64_t driver_pool = 0;  ///< The size of the driver's pool, unless each node has its own.
};

struct ClientSettings {
  CallSettings call;  ///< with the longest timeout of any step
  std::optional<PoolSettings> pool{};
};

class UpstreamClient {
 public:
  /// `context` and `route` must outlive it.
  UpstreamClient(Context& context, const Route& route, const ClientSettings& settings);

  /// Precondition: only live parameters have changed.
  void reconfigure(const ClientSettings& settings);

  /// Sends a request, to its shard if the client knows that. It takes no connection from the pool.
  Task<Response> call(const Request& request, const CallOptions& options);

  /// For an RpcCall in place of call(). Null if requests need the shard map or the ring.
  Caller* unsharded_caller() { return shard_map_ || ring_ != nullptr ? nullptr : &*caller_; }
  bool withdraw_retry() { return caller_->withdraw_retry(); }
  /// Null if there is none.
  ConnectionPool* pool() { return pool_ ? &*pool_ : nullptr; }
  /// The store whose data it sees, if that is checked.
  const std::optional<StoreLog::Store>& store() const { return store_; }

 private:
  Task<Response> call_among(const NodeOrder& order, Request request, CallOptions options);

  Context& context_;
  TokenAware* ring_ = nullptr;
  std::unique_ptr<KeyMap> shard_map_;    ///< null: the upstream's own nodes get all requests
  std::vector<NodeOrder> orders_;        ///< by shard, and last the routers
  std::optional<Upstream> with_shards_;  ///< the upstream, with their nodes as its own
  std::uint64_t turn_;
  CallSettings call_;
  EndpointId peer_{};  ///< Its limits are reported towards this node.
  std::optional<Caller> caller_;
  std::optional<ConnectionPool> pool_;
  std::optional<StoreLog::Store> store_;
};

}  // namespace faultline::application
