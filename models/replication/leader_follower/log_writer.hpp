// How the log reaches a node's disk, and what waits for that (durability, log_sync).
#pragma once

#include <algorithm>
#include <utility>

#include "models/replication/leader_follower/part.hpp"
#include "sim/components/replication/waiting.hpp"
#include "sim/model/obstacle.hpp"

namespace faultline::leader_follower {

class LogWriter : protected Part {
 public:
  /// What waits for the node's own disk, besides its acknowledgement.
  struct Waits {
    bool applying = true;  ///< else a follower's disk can also stand in for the leader's
    bool shipping = false;
    bool restart = false;  ///< a restarted node syncs its log before it joins
    bool server = false;   ///< the node answers nothing meanwhile
  };
  struct Listener {
    virtual ~Listener() = default;
    /// A batch has reached the disk.
    virtual void log_written() = 0;
    virtual void advance_commit() = 0;
  };

  /// `storage`: null if the table is in memory.
  LogWriter(const Part& part, Listener& listener, Storage* storage, Waits waits)
      : Part(part), listener_(listener), storage_(storage), waits_(waits) {}
  virtual ~LogWriter() = default;

  /// Begins to write what the log has gained.
  void persist();
  /// Leaves what the log has gained in memory until the next periodic flush (log_flush_interval).
  void buffer();
  Task<> sync_after_crash();
  /// With durability: write. False if it leaves the syncs to the operating system.
  virtual bool start_periodic_sync() { return false; }
  /// These entries need no write: they were on the disk, or came with a snapshot.
  void mark_persisted(Index index) { persisted_ = std::max(persisted_, index); }
  /// The entries beyond `kept` have left the log.
  void truncate(Index kept) {
    ++truncations_;
    persisted_ = std::min(persisted_, kept);
    buffered_ = std::min(buffered_, kept);
  }
  std::uint64_t truncations() const { return truncations_; }

  const Waits& waits() const { return waits_; }
  /// The log is as durable as the parameters ask up to here.
  Index persisted() const { return persisted_; }
  /// The log is persisted, or in the buffer of an asynchronous commit, up to here.
  Index accepted() const { return std::max(persisted_, buffered_); }
  /// What a lock or a monitor compares to choose a successor.
  Position persisted_end() const { return {log().term_at(persisted_), persisted_}; }
  /// Up to where its own disk lets this node apply the log.
  Index applicable() const { return waits_.applying ? accepted() : log().last(); }
  bool may_ship(Index index) const {
    return !waits_.shipping || parameters_.durability == Durability::memory || index <= persisted_;
  }

  bool has_waited_for_disk(Duration length) const {
    return writing_back_ && context_.elapsed() - write_began_ > length;
  }
  bool is_blocked() const { return waits_.server && writing_back_; }
  /// Blocked for so long that a monitor finds it down.
  bool is_unresponsive() const {
    return waits_.server && has_waited_for_disk(parameters_.election_timeout_min);
  }
  Task<> unblocked();
  /// Runs `action` at once, unless the server is blocked on its disk.
  template <class Action>
  void when_unblocked(Action action) {
    if (!is_blocked()) return action();
    spawn(run_unblocked(std::move(action)));
  }
  Obstacle stall(const Inquiry& inquiry) const;

 private:
  /// Whether a batch stays in memory until the next is written.
  virtual bool postpones_writes() const { return false; }
  void fill_buffer();
  Task<> flush_periodically();
  Task<> write_back();
  Task<> change_rows(Index first, Index last);
  template <class Action>
  Task<> run_unblocked(Action action) {
    co_await unblocked();
    action();
  }

  Listener& listener_;
  Storage* const storage_;
  const Waits waits_;
  Index persisted_ = 0;
  Index buffered_ = 0;
  Bytes buffered_bytes_ = 0;
  bool flushes_periodically_ = false;
  bool flush_requested_ = false;  ///< persist() was called after the present batch began.
  std::uint64_t truncations_ = 0;
  bool writing_back_ = false;
  Time write_began_{};      ///< in simulated time
  Index write_target_ = 0;  ///< the end of the batch that is being written
  std::uint64_t batches_written_ = 0;
  WaitingLine<std::uint64_t> disk_batches_;
  Bytes unwritten_ = 0;  ///< These bytes of the log are postponed or in this batch.
};

}  // namespace faultline::leader_follower
