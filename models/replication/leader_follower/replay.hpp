// Applies the log to the table: at the leader at once, at a follower after its apply_delay and
// its apply_work.
#pragma once

#include <algorithm>
#include <optional>

#include "models/replication/apply_queue.hpp"
#include "models/replication/leader_follower/part.hpp"
#include "sim/components/replication/attribute_index.hpp"
#include "sim/model/log_progress.hpp"

namespace faultline::leader_follower {

/// Random delays in which no entry overtakes the one before it.
struct OrderedDelays {
  Duration draw(Context& context, const Distribution& delay) {
    due = std::max(due, context.elapsed() + delay.sample_duration(context.random()));
    return due - context.elapsed();
  }
  Time due{};  ///< The last entry is due then, in simulated time.
};

class Replay : Part, replication::ApplyQueue::Replica {
 public:
  struct Listener {
    virtual ~Listener() = default;
    /// The table has the log up to this committed entry.
    virtual void replayed(Index committed) = 0;
    virtual void advance_commit() = 0;
    /// The table is about to change by this entry.
    virtual void applying(const Entry& entry) = 0;
  };
  /// `writes_table`: applied rows go to files, and no storage engine sees to that.
  Replay(const Part& part, Listener& listener, replication::Executor& executor, bool writes_table)
      : Part(part), listener_(listener), queue_(context_, parameters_.costs, executor, *this) {
    if (writes_table && queue_.is_used()) table_writer_.emplace(context_);
  }

  void apply_until(Index index);
  void replay(Index index);
  /// A new leader owes the work of these entries, also if it has restarted since it got them.
  void inherit(Index last) {
    if (!has_backlog()) replay_now(last);
  }
  /// The entries beyond `kept` have left the log and the table.
  void truncate(Index kept);
  /// Reports a change of the table to the checkers and the index.
  void announce(const std::optional<Change>& change);

  /// The leader has committed this node's entries up to here.
  Index leader_commit() const { return leader_commit_; }
  void set_leader_commit(Index index) { leader_commit_ = index; }

  bool has_backlog() const { return queue_.has_backlog() || context_.elapsed() < delays_.due; }
  replication::ApplyQueue& queue() { return queue_; }
  const replication::ApplyQueue& queue() const { return queue_; }
  Duration remaining_delay() const { return delays_.due - context_.elapsed(); }
  void forget_backlog() { delays_ = {}; }

  void observe(const Stamp& stamp) { latest_stamp_ = std::max(latest_stamp_, stamp.time); }
  Stamp next_stamp();
  const AttributeIndex& attribute_index() const;
  /// A leader tracks its log, and a follower its table.
  LogProgress& progress() { return progress_; }
  const LogProgress& progress() const { return progress_; }

 private:
  Task<> replay_later(Position position, Duration delay);
  void replay_now(Index index);
  std::optional<replication::ApplyQueue::Write> write_to_apply(Index index) const override;
  void worked_off(Index index) override;

  Listener& listener_;
  replication::ApplyQueue queue_;
  std::optional<replication::TableWriter> table_writer_;
  Index leader_commit_ = 0;
  Index replaying_ = 0;   ///< entries up to here are applied, or in their apply_delay
  Index replayable_ = 0;  ///< past their apply_delay; they may still await their commit
  OrderedDelays delays_;
  std::int64_t latest_stamp_ = 0;
  LogProgress progress_;
  AttributeIndexOnDemand attribute_index_;
};

}  // namespace faultline::leader_follower
