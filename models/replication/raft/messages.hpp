// What the servers of a Raft cluster say to each other: the remote procedure calls of Figure 2, of
// Figure 13 (InstallSnapshot), and the dissertation's TimeoutNow (3.10) and read index (6.4).
#pragma once

#include <memory>
#include <utility>
#include <vector>

#include "models/replication/raft/log.hpp"
#include "sim/core/pool_containers.hpp"
#include "sim/model/debug_text.hpp"
#include "sim/model/node.hpp"

namespace faultline::raft {

struct Vote {
  static constexpr std::string_view name = "vote";
  Term term = 0;
  bool granted = false;
  bool accepted() const { return granted; }
  std::string traced_fields() const { return debug_text(granted ? "yes," : "no,", "term", term); }
};

struct RequestVote {
  static constexpr std::string_view name = "request vote";
  using Reply = Vote;
  Term term = 0;
  Position last_log;         ///< of the candidate
  bool trial = false;        ///< would you vote for me? (pre-vote)
  bool by_transfer = false;  ///< the leader itself has asked the candidate to stand
  std::string traced_fields() const {
    return debug_text(trial ? "pre-vote, term" : "term", term, "last entry", last_log.index);
  }
};

struct Appended {
  static constexpr std::string_view name = "appended";
  Term term = 0;
  bool success = false;
  bool needs_snapshot = false;  ///< it lacks what no log has
  Index match = 0;              ///< success: the follower has all up to here
  Index conflict = 0;           ///< else: where to try next
  std::string traced_fields() const {
    return debug_text(success ? "up to" : "no, try", success ? match : conflict);
  }
};

/// Without entries: a heartbeat.
struct AppendEntries {
  static constexpr std::string_view name = "append entries";
  using Reply = Appended;
  Bytes bytes() const {
    Bytes size = 48;
    if (entries) {
      for (const Entry& entry : *entries) size += entry.bytes();
    }
    return size;
  }
  /// Figure 2's "index of last new entry".
  Index last() const { return previous.index + (entries ? entries->size() : 0); }
  std::string traced_fields() const {
    return debug_text("term", term, "up to", last(), "commit", leader_commit);
  }

  Term term;
  Position previous{};                  ///< the entry before those that follow
  Shared<PoolVector<Entry>> entries{};  ///< null: none
  Index leader_commit = 0;
  Index leader_last = 0;    ///< the end of the leader's log
  Time sent{};              ///< on its clock
  Time safe = Time::min();  ///< who has applied all up to leader_commit may read as of then
  Key key = 0;              ///< of the first entry, for who watches messages
};

struct Installed {
  static constexpr std::string_view name = "installed";
  Term term = 0;
  bool success = false;
};

struct InstallSnapshot {
  static constexpr std::string_view name = "install snapshot";
  using Reply = Installed;
  Bytes bytes() const { return follows_chunks ? 64 : snapshot->bytes() + unwritten; }
  Term term;
  std::shared_ptr<const Snapshot> snapshot;
  Bytes unwritten;  ///< rows that are as they were before the run (model/first_rows.hpp)
  bool follows_chunks = false;  ///< which have carried its bytes (full_copy.hpp)
};

struct ReadIndex {
  static constexpr std::string_view name = "read index";
  Index index = 0;         ///< committed when the request arrived
  bool confirmed = false;  ///< by a majority since, that the sender leads
};

struct RequestReadIndex {
  static constexpr std::string_view name = "request read index";
  using Reply = ReadIndex;
};

/// Stand for election at once: the leader hands over.
struct TimeoutNow {
  static constexpr std::string_view name = "timeout now";
  using Reply = void;
  Term term = 0;
};

}  // namespace faultline::raft
