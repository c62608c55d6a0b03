// What the run has to know of a follower in order to say why it lags.
#pragma once

#include <cstdint>
#include <optional>

#include "sim/core/time.hpp"
#include "sim/model/event_kind.hpp"

namespace faultline {

struct ApplyProgress {
  std::uint64_t applied = 0;  ///< the last log entry that the follower has applied
  std::uint64_t written = 0;  ///< the last that its leader has written
  std::int64_t threads = 0;
  std::uint64_t queued = 0;  ///< entries that wait for a thread, or are on one
  Duration cpu_wait{0};      ///< This sums all jobs on its host since the start of the run.

  /// Whether most of what it lacks waits for its threads, and not for the network or a delay.
  bool has_backlog() const { return queued > 1 && applied + 2 * queued > written; }
};

/// A node that spends CPU time on the writes of its leader.
struct AppliesLog {
  virtual ~AppliesLog() = default;
  /// None unless it follows a leader.
  virtual std::optional<ApplyProgress> apply_progress() const = 0;
};

// The receiver of a full copy emits these, with its size in bytes. It begins with the first if it
// has no data, and with the second if it has missed too much of the log.
inline constexpr EventKind copy_to_empty_node_began{"full copy to an empty node began", "", true};
inline constexpr EventKind full_copy_began{"full copy began", "", true};
inline constexpr EventKind full_copy_ended{"full copy ended", "", true};
/// A promoted replica has dropped so many entries instead of applying them.
inline constexpr EventKind backlog_discarded{"backlog discarded", "", true};

}  // namespace faultline
