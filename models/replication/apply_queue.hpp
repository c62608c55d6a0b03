// A follower's backlog: log entries that it may apply, and that wait for its apply threads.
//
// Each thread takes the next few entries and spends their CPU time, in competition with the node's
// reads. Entries become visible in log order. So a follower applies at most threads / apply_work
// writes a second, and above that rate its lag grows without bound.
#pragma once

#include <cstdint>
#include <list>
#include <optional>

#include "models/replication/executor.hpp"
#include "models/replication/replica_costs.hpp"
#include "sim/model/obstacle.hpp"

namespace faultline::replication {

inline constexpr ObstacleKind applies_backlog{
    "catch_up", "the new leader {node} was still applying its replication backlog"};

class ApplyQueue {
 public:
  using Index = std::uint64_t;
  struct Write {
    Bytes size = 0;
    Duration query_work{0};  ///< its CPU time at the leader; 0 if that was the usual one
  };
  struct Replica {
    virtual ~Replica() = default;
    /// None if the entry costs nothing to apply.
    virtual std::optional<Write> write_to_apply(Index index) const = 0;
    /// The work of all entries up to here is done.
    virtual void worked_off(Index index) = 0;
  };

  ApplyQueue(Context& context, const ReplicaCosts& costs, Executor& executor, Replica& replica);

  /// Without apply_work a replica applies entries at once, and offers none.
  bool is_used() const { return resource_.has_value(); }
  /// Adds the entries up to `last`. The replica has applied those up to `applied`.
  void offer(Index applied, Index last);
  /// The entries beyond `kept` are not to be applied any more.
  void truncate(Index kept);
  bool has_backlog() const { return done_ < offered_; }
  Index length() const { return offered_ - done_; }
  std::int64_t threads() const { return threads_; }

 private:
  /// Consecutive entries that one thread has taken.
  struct Batch {
    Index last = 0;
    bool syncs = false;
    bool is_done = false;
  };
  Task<> run_thread();
  Duration take_batch();
  Duration work_for(const Write& write) const;
  void set_busy(std::int64_t busy);

  Context& context_;
  const ReplicaCosts& costs_;
  Executor& executor_;
  Replica& replica_;
  const std::int64_t threads_;
  std::optional<Resource> resource_;
  std::int64_t busy_ = 0;
  Index done_ = 0;  ///< done_ <= taken_ <= offered_
  Index taken_ = 0;
  Index offered_ = 0;
  Cause offered_by_;                                ///< the message that brought offered_
  std::list<Batch, PoolAllocator<Batch>> batches_;  ///< between done_ and taken_
};

/// Writes applied rows to the table's files in the background, as a checkpointer does. The leader
/// does so too. The log shares the disk, and so is what slows down when the disk is full.
class TableWriter {
 public:
  explicit TableWriter(Context& context) : context_(context) {}
  void add(Bytes size) {
    dirty_ += size;
    if (dirty_ >= min_write && !writing_) start();
  }

 private:
  static constexpr Bytes min_write = Bytes{64} * 1024;
  void start();
  Task<> write();

  Context& context_;
  Bytes dirty_ = 0;
  bool writing_ = false;
};

}  // namespace faultline::replication
