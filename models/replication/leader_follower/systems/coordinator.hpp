// The outside coordinator of `failover: external`: Patroni's lock store.
//
// With an upstream it is that service (lock_store.hpp). Otherwise it is not deployed, and never
// fails. In a partition it is then on the side that has the hosts of a majority of the voters,
// whether or not those nodes are running. With exactly half on each side, the side with more of the
// other hosts has it (clients and other services), and if that is a tie too, the side of the first
// node.
#pragma once

#include <cstddef>
#include <map>
#include <span>
#include <vector>

#include "models/replication/leader_follower/log.hpp"
#include "sim/model/context.hpp"

namespace faultline::leader_follower {

/// What the coordinator stores.
struct LeaderLock {
  Term term = 0;  ///< rises whenever the lock is taken
  EndpointId holder{};
  Time expires{};  ///< in simulated time
  std::vector<EndpointId> standbys{};
  std::size_t acks = 0;      ///< every acknowledged write is on at least so many of the standbys
  std::uint32_t writes = 0;  ///< to a deployed store, so far
  Index min_log = 0;         ///< a follower with a shorter log is too far behind to be promoted
  bool deleted = false;      ///< by its holder, so no new leader of the store restarts its lease
  std::map<EndpointId, Time> member_keys{};  ///< when each standby last renewed its own key
  std::optional<EndpointId> candidate{};     ///< An operator has named it to take the lock next.
  // How the holder lost it: for diagnoses, not for the protocol.
  bool released = false;
  bool demoted = false;
  bool demoted_needlessly = false;
};

/// Returns the replica group's lock. Until `first_leader` takes it, it is reserved for `ttl`.
LeaderLock& leader_lock(const Context& context, EndpointId first_leader, Duration ttl);

/// Whether the node is on the side of a coordinator that is not deployed, as round trips to the
/// hosts show within `timeout`.
Task<bool> reaches_coordinator(Context& context, std::span<const EndpointId> voters,
                               Duration timeout);
/// Returns the answer of reaches_coordinator() as an obstacle, without the round trips.
Obstacle without_coordinator(Context& context, std::span<const EndpointId> voters);

}  // namespace faultline::leader_follower
