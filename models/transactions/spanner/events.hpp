// What results tell of transactions. Those that end are called as in other models with such.
#pragma once

#include "sim/model/event_kind.hpp"

namespace faultline::spanner {

/// Number: the operation's.
inline constexpr EventKind transaction_committed{"transaction committed", "commits"};
inline constexpr EventKind transaction_aborted{"transaction aborted", "aborts"};
inline constexpr EventKind transaction_wounded{"transaction wounded", "wounded"};
/// What was committed could not be told before its timestamp was past. For how long.
inline constexpr EventKind commit_waited{"commit waited", "commit_wait_time", false, true};
/// A read met a transaction that may have been committed before it. Number: the first key.
inline constexpr EventKind read_waited{"read waited", "waiting_reads"};
/// A replica does not know all that a read wants, and asks its leader. Number: the first key.
inline constexpr EventKind read_passed_on{"read passed on", "passed_reads"};
/// A read came for a version that had been collected. Number: the key.
inline constexpr EventKind snapshot_too_old{"snapshot too old", "old_snapshots"};
/// A group has voted yes, and its leader, or the next, has yet to find out what was decided.
/// Number: the transaction's.
inline constexpr EventKind transaction_in_doubt{"transaction in doubt", "in_doubt", true};

}  // namespace faultline::spanner
