// The events of a leader that the diagnosis needs.
#pragma once

#include "sim/model/event_kind.hpp"

namespace faultline {

namespace reasons {
inline constexpr Reason quorum_lost{
    Reason::Role::change, "{node} lost contact with its quorum and stepped down as leader"};
inline constexpr Reason lock_lost{Reason::Role::change,
                                  "{node} could not renew its lock and stepped down as leader"};
inline constexpr Reason resumption{Reason::Role::change,
                                   "there was no failover, and {node} resumed as leader"};
inline constexpr Reason switchover{Reason::Role::change,
                                   "{node} took over as leader in a switchover"};
}  // namespace reasons

inline constexpr EventKind elected_in_switchover =
    EventKind::leader_elected.with(reasons::switchover);

// Why a leader stepped down. Every service counts these two, whatever metrics it declares.
inline constexpr EventKind quorum_lost = EventKind{"quorum lost"}.with(reasons::quorum_lost);
inline constexpr EventKind lock_lost = EventKind{"leader lock lost"}.with(reasons::lock_lost);

/// A follower has left a leader that lost committed writes, and keeps its own data.
inline constexpr EventKind replication_stopped{"replication stopped", "", true};

}  // namespace faultline
