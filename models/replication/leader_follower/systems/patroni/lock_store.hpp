// A node's client of the deployed store that holds the leader lock: the service's upstream.
//
// Taking the lock or changing it costs a write that the store has to commit, and takes effect when
// that is acknowledged. So does keeping it, unless the store has leases or sessions. The lock's
// content stays in LeaderLock (coordinator.hpp), so any store of registers will do.
#pragma once

#include <optional>
#include <vector>

#include "models/replication/leader_follower/systems/patroni/store_session.hpp"
#include "sim/components/rpc/caller.hpp"

namespace faultline::leader_follower {

class LockStore {
 public:
  /// Precondition: the service has an upstream.
  LockStore(Context& context, Duration timeout);

  /// Whether the store has committed a write in time. `number`: no other write of this replica
  /// group has it. In a store with leases or sessions, one that commits later counts too.
  Task<bool> commits(std::uint32_t number, Duration timeout);
  ClientPolicy::Leases leases() const { return leases_; }
  /// Whether the store would renew a lease or session now. Precondition: it has one or the other.
  Task<bool> renews_lease(Duration timeout);
  /// Precondition: the store has sessions. The owner has to ping.
  StoreSession& session() { return *session_; }
  /// When the store's leader was elected, which restarts all leases; the start of the run if it has
  /// none.
  Time leases_restarted() const { return latest_leader().since; }

 private:
  class Attempt;
  struct Reign {
    EndpointId node = no_endpoint;
    Time since{};
    bool operator==(const Reign&) const = default;
  };

  /// A leader that has been replaced renews nothing, even before it knows that.
  Reign latest_leader() const;
  Task<bool> commits_later(Value value);
  bool forwards_to_leader(EndpointId member, EndpointId leader) const;
  void leave(EndpointId member);

  Context& context_;
  ClientPolicy::Leases leases_;
  std::optional<StoreSession> session_;
  /// As Patroni does, it stays with one member until a request fails there, and then takes the
  /// next. A session has only its server here.
  std::vector<EndpointId> members_;
  std::size_t current_ = 0;
  CallSettings settings_;
  Caller caller_;
};

}  // namespace faultline::leader_follower
