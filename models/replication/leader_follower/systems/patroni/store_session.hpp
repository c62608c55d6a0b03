// Patroni's session with a ZooKeeper ensemble: one connection, to a server that has a quorum.
#pragma once

#include <optional>

#include "sim/components/rpc/library/client_library.hpp"
#include "sim/model/context.hpp"

namespace faultline::leader_follower {

class StoreSession final : private ClientLibrary {
 public:
  /// Precondition: the service has an upstream, which is Discoverable.
  explicit StoreSession(Context& context);

  /// Waits for the next ping, and connects first if need be. The result is how long ago the store's
  /// leader last knew of the session, or none as soon as the connection is lost.
  Task<std::optional<Duration>> ping(Duration loop_wait);
  /// None while it is disconnected.
  std::optional<EndpointId> server() const;

 private:
  Connection* choose(const Request&, EndpointId, Duration) override { return server_; }
  Task<> reconnect(Duration timeout);

  RandomStream& random_;
  Connection* server_ = nullptr;
  Time next_ping_{};
};

}  // namespace faultline::leader_follower
