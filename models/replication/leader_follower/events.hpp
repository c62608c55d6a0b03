// The events of a failover that several files emit or declare, with what a diagnosis says of them.
#pragma once

#include "sim/model/leader_events.hpp"

namespace faultline::leader_follower {

inline constexpr Reason manual_promotion{Reason::Role::change, "an operator promoted {node}"};
inline constexpr EventKind promoted_by_hand = EventKind::leader_elected.with(manual_promotion);

inline constexpr EventKind leader_resumed = EventKind::leader_elected.with(reasons::resumption);

inline constexpr Reason empty_leader{
    Reason::Role::change, "{node} wiped its replicas, since it restarted empty before a failover",
    "durability", "\"write\""};
inline constexpr EventKind resumed_empty =
    EventKind{"leader resumed empty", "", true}.with(empty_leader);
inline constexpr Reason outdated_leader{
    Reason::Role::change,
    "{node} took its replicas back to its last snapshot, since it restarted before a failover",
    "durability", "\"write\""};
inline constexpr EventKind resumed_from_snapshot = resumed_empty.with(outdated_leader);
inline constexpr Reason no_acks{
    Reason::Role::change, "{node} stopped waiting for its replicas, and went on asynchronously",
    "ack_timeout"};
inline constexpr EventKind acks_timed_out =
    EventKind{"acknowledgements timed out", "", true}.with(no_acks);

inline constexpr Reason no_standby{
    .text =
        "With no standby in reach, {service} could accept writes only by falling back to "
        "asynchronous replication (min_acks = 0).",
    .setting = "min_acks",
    .topic = "caveat"};
inline constexpr EventKind went_on_alone = EventKind{"went on without a standby"}.with(no_standby);
inline constexpr Reason remote_lock_store{
    .text =
        "This assumes a lock store that survives elsewhere, since half or more of the hosts of "
        "{service} were lost (upstream, witnesses).",
    .setting = "witnesses",
    .topic = "caveat"};
inline constexpr EventKind lock_store_assumed =
    EventKind{"lock store assumed"}.with(remote_lock_store);

/// A follower has answered before its full copy. No check sees that it missed rows from before the
/// run, since those have no values.
inline constexpr EventKind empty_read{"read at an empty replica", "empty_replica_reads"};

}  // namespace faultline::leader_follower
