// LogWriter makes a server's log and vote durable, and knows what has to wait for that.
//
// This class is the textbook: the disk works in parallel with everything else, and only an
// acknowledgement or a vote waits for it (dissertation, section 10.2.1). In a subclass, a sync may
// also *block* the server's messages and commits, and a long sync may *stall* its timers.
#pragma once

#include <algorithm>
#include <optional>

#include "models/replication/raft/systems.hpp"

namespace faultline::raft {

class LogWriter {
 public:
  explicit LogWriter(const ServerContext& server)
      : context_(server.context),
        parameters_(server.parameters),
        actions_(server.actions),
        state_(server.durable) {}
  virtual ~LogWriter() = default;

  /// The log is as durable as the parameters ask up to here.
  Index durable() const { return durable_; }
  bool busy() const { return writing_; }
  /// At a start, the whole log comes from the disk.
  void recover();
  /// The log was truncated, or replaced by a snapshot that is durable up to `covered`.
  void note_rewrite(Index covered = 0);
  /// Starts to write new entries, unless a write is in progress that will go on to them.
  void write() {
    if (!writing_) context_.spawn(write_back());
  }
  /// Whether a follower may acknowledge `index` now. A heartbeat has index 0.
  bool may_acknowledge(Index index) const { return durable_ >= index && !stalled(); }
  /// Waits until it may. False after the timeout, or if the log was rewritten meanwhile.
  Task<bool> persist_entries(Index index, Duration timeout);
  /// Waits until the term and the vote are durable.
  virtual Task<> persist_vote();

  // Blocking.
  virtual bool sends_during_sync() const { return true; }
  /// Whether messages and commits have to wait now, however short the sync.
  bool blocked() const { return syncing_ && !sends_during_sync(); }
  /// Waits until the server handles a message that arrives now. False if the deadline comes first.
  virtual Task<bool> may_receive(Time /*deadline*/) { co_return true; }
  /// Waits until a message that a follower produces now leaves it. False after the deadline.
  virtual Task<bool> may_send(Time /*deadline*/) { co_return true; }
  /// Forwards a client's request, with whatever waits the disk adds.
  virtual Task<Response> forward(const Request& request, EndpointId leader) {
    return actions_.send_to_leader(request, leader, parameters_.timeout);
  }
  /// A follower has learnt of a commit, and has not yet synced the entries that came with it.
  virtual void on_leader_commit(Index /*committed*/) {}

  // Stalls and timers.
  /// Whether the sync has lasted so long that others miss this server.
  bool stalled() const { return current_stall() > Duration::zero(); }
  Duration total_stall() const { return past_stalls_ + current_stall(); }
  /// The clock of the server's timeouts, which stands still in a stall.
  Time running_time() const { return context_.now() - total_stall(); }
  /// A longer timeout for AppendEntries, where syncs delay the replies. Zero for none.
  virtual Duration extended_timeout() const { return Duration::zero(); }
  /// When a follower counts as last active, if it now answers a message that left at `sent`.
  virtual Time active_at(Time sent) const { return sent; }
  /// When a leader notices that its quorum ran out at `due`.
  virtual Time quorum_check_at(Time due) const { return due; }

  // For gauges and obstacles only.
  /// How much of the log up to `received` no longer counts as replication lag.
  virtual Index replicated(Index received) const { return received; }
  bool in_slow_sync(const Inquiry& inquiry) const;
  /// Whether that sync also holds up what needs no disk.
  bool holds_up_server(const Inquiry& inquiry) const;
  /// Whether its syncs have lately outlasted an election.
  bool too_slow_to_vote() const;
  virtual const ObstacleKind& leader_obstacle() const { return obstacles::disk_stall; }

 protected:
  bool has_unsynced() const { return durable_ < log().last() || sync_requested_; }
  /// The number of syncs that have ended.
  std::uint64_t syncs() const { return syncs_; }
  /// Asks for a sync even without new entries, and returns its number.
  std::uint64_t request_sync();
  Duration sync_age() const { return context_.elapsed() - sync_began_; }

  Context& context_;
  const Parameters& parameters_;
  ServerActions& actions_;

 private:
  /// For how long the sync in progress has stalled the server. Zero or less if it has not.
  virtual Duration overrun() const { return Duration::zero(); }
  /// Extra time for a sync that directly follows another.
  virtual std::optional<Duration> draw_jitter() { return std::nullopt; }
  virtual void after_sync() {}

  Duration current_stall() const {
    return syncing_ ? std::max(overrun(), Duration::zero()) : Duration::zero();
  }
  const Log& log() const { return state_.disk->log; }
  Task<> write_back();
  void note_sync(Time began);

  Durable& state_;
  Index durable_ = 0;
  WaitingLine<Index> durable_line_;
  std::uint64_t rewrites_ = 0;
  bool writing_ = false;  ///< write_back() runs
  bool syncing_ = false;  ///< as writing_, but false between two syncs
  bool sync_requested_ = false;
  std::uint64_t syncs_ = 0;
  Time sync_began_{};  ///< in simulated time
  Duration past_stalls_{};
  Time too_slow_until_{};
};

}  // namespace faultline::raft
