// Chooses what a second run with the same seed traces: one key, a stale read and a lost write for
// each store. Which ones are instructive is known only after the first run.
#pragma once

#include <array>
#include <optional>
#include <span>
#include <vector>

#include "sim/run/result/result.hpp"

namespace faultline {

struct StoredKey {
  std::uint32_t service = 0;
  Key key = 0;
  auto operator<=>(const StoredKey&) const = default;
};

/// A write that a read missed, or that was lost.
struct AnomalyExample {
  StoredKey subject;
  OperationId write = nobody;
  OperationId winner = nobody;        ///< the write that replaced a lost one
  OperationId earlier_read = nobody;  ///< It returned the write before `read` missed it.
  OperationId read = nobody;
  std::optional<LostWrite> loss{};
  Time from{};
  Time to{};

  /// Some may be `nobody`.
  std::array<OperationId, 4> operations() const { return {write, winner, earlier_read, read}; }
  /// The replay lasts this long, so that a slow message is not drawn as lost.
  Time horizon() const { return to + std::chrono::seconds(5); }
};

struct FollowedOperation {
  OperationId id = nobody;
  OperationId latest_write = nobody;  ///< It is the newest write acknowledged before a read.
  bool anomalous = false;             ///< a stale read, or a lost write
};

struct StorePlan {
  std::uint32_t service = 0;
  std::optional<AnomalyExample> stale_read;
  std::optional<AnomalyExample> lost_write;
  std::optional<StoredKey> followed;
  std::array<FollowedOperation, 600> operations{};  ///< a sample of those on `followed`
  std::size_t operation_count = 0;
};

/// ReplayPlan has no pointers, because it passes between processes in shared memory.
struct ReplayPlan {
  std::array<StorePlan, 8> slots{};
  std::size_t store_count = 0;
  Time until = never;  ///< The key is followed so long.
  bool has_shards = false;
  bool shows_mechanisms = false;  ///< If false, only an example is shown.

  std::span<const StorePlan> stores() const { return std::span(slots).first(store_count); }
  /// By store, the stale read before the lost write.
  std::vector<AnomalyExample> examples() const;
};

/// Without `follows_key`, only the examples. A large run has neither examples nor a key.
ReplayPlan plan_replay(const Run& run, const Analysis& analysis, bool follows_key,
                       Time until = never);

/// The end of the period that has the first fault, the main episode and the examples. It is `never`
/// if that is most of the run, or if shards are drawn.
Time end_of_replay(const Run& run, const Analysis& analysis);

}  // namespace faultline
