// What the nodes of a leader_follower service say to each other.
#pragma once

#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "models/replication/leader_follower/rules.hpp"
#include "models/replication/leader_follower/table.hpp"
#include "sim/model/node.hpp"

namespace faultline::leader_follower {

/// The head of all that a leader sends: who it is, and where in the log this belongs.
struct Reign {
  Term term = 0;
  Position previous;  ///< the entry before those that follow
  Index commit = 0;   ///< acknowledged entries
  Index last = 0;     ///< the end of the leader's log
  Time sent{};        ///< the leader's clock
  Standing standing;
};

struct Heartbeat {
  static constexpr std::string_view name = "heartbeat";
  using Reply = void;
  static Bytes bytes() { return sizeof(Reign); }
  Reign reign;
  Index first = 0;  ///< of the leader's log, so that its successor retains as much
};

struct Append {
  static constexpr std::string_view name = "append";
  using Reply = void;
  using Batch = std::vector<Entry>;

  Append(const Reign& leader, const Entry& entry) : reign(leader), key(entry.key), single(entry) {}
  Append(const Reign& leader, std::shared_ptr<const Batch> entries)
      : reign(leader), key(entries->front().key), batch(std::move(entries)) {}

  std::size_t count() const { return batch ? batch->size() : 1; }
  const Entry& entry(std::size_t place) const { return batch ? (*batch)[place] : single; }
  Bytes bytes() const {
    Bytes size = sizeof(Reign);
    for (std::size_t place = 0; place < count(); ++place) size += entry(place).bytes();
    return size;
  }

  Reign reign;
  Key key;
  Entry single;
  std::shared_ptr<const Batch> batch;  ///< when following up; else just `single`
};

/// The log of this term's leader is committed up to here.
struct Commit {
  static constexpr std::string_view name = "commit";
  using Reply = void;
  Term term = 0;
  Index index = 0;
};

/// A follower's answer to a Heartbeat or an Append.
struct Followed {
  static constexpr std::string_view name = "followed";
  using Reply = void;
  enum class Kind : std::uint8_t { has_it, lacks_previous, needs_snapshot, follows_another };
  Term term = 0;
  Kind kind = Kind::has_it;
  bool leaving = false;      ///< it is about to stop cleanly
  bool counts = true;        ///< for a commit
  bool reconnected = false;  ///< lacks_previous: no connection has buffered what it missed
  Index match = 0;           ///< equal to the leader's log, and durable, up to here
  Position hint;             ///< lacks_previous: where the logs may still be equal
  Index refused = 0;         ///< and which `previous` did not fit
  Time sent{};               ///< of the leader's message: proof that it led then
  Standing standing;         ///< of the leader whom the refuser follows
};

struct Vote {
  static constexpr std::string_view name = "vote";
  Term term = 0;
  bool granted = false;
  bool accepted() const { return granted; }
};

struct VoteRequest {
  static constexpr std::string_view name = "vote request";
  using Reply = Vote;
  Term term = 0;
  Position end;             ///< of the candidate's log
  bool trial = false;       ///< would you vote for me? (Ongaro 2014, section 9.6)
  bool switchover = false;  ///< the leader has stepped down for this candidate
};

/// The entries that a peer's log has beyond the part that it shares with the asker's.
struct Tail {
  static constexpr std::string_view name = "log tail";
  Bytes bytes() const {
    Bytes size = sizeof(Position) + sizeof(Index);
    for (const Entry& entry : entries) size += entry.bytes();
    return size;
  }
  Position end;  ///< of the peer's log, if that is newer; else there are no entries
  Index common = 0;
  std::vector<Entry> entries;
};
struct FetchTail {
  static constexpr std::string_view name = "fetch log tail";
  static Bytes bytes() { return 40; }
  using Reply = Tail;
  static constexpr bool sees_resets = true;
  static Tail reset(bool /*received*/) { return {}; }
  Position end;
  std::vector<Position> epochs;
};

struct ConnectionState {
  static constexpr std::string_view name = "connection state";
  bool reset = false;
};

/// The leader of `term` has stepped down for the receiver, or monitors have found it down.
struct TakeOver {
  static constexpr std::string_view name = "take over";
  using Reply = void;
  Term term = 0;
};

struct Installed {
  static constexpr std::string_view name = "installed";
  Term term = 0;
  Index match = 0;
};

struct Snapshot {
  static constexpr std::string_view name = "snapshot";
  using Reply = Installed;
  Bytes bytes() const { return sizeof(Reign) + image->size; }
  Reign reign;
  std::shared_ptr<const Image> image;
};

/// A node whose disk is empty asks what it may have promised before.
struct Recalled {
  static constexpr std::string_view name = "recalled";
  Term term = 0;
  bool knows = false;  ///< false if this node has lost its own memory
};
struct Recall {
  static constexpr std::string_view name = "recall";
  using Reply = Recalled;
};

/// A value of the losing side of a partition, handed to the leader that stays.
struct Orphan {
  Key key = 0;
  Stored stored;
};
struct HandedOver {
  static constexpr std::string_view name = "handed over";
  bool taken = false;
};
struct HandOver {
  static constexpr std::string_view name = "hand over";
  using Reply = HandedOver;
  Bytes bytes() const {
    Bytes size = 16;
    for (const Orphan& orphan : *orphans) size += 48 + orphan.stored.size;
    return size;
  }
  Index common;  ///< both sides shared the log up to here
  std::shared_ptr<const std::vector<Orphan>> orphans;
};

}  // namespace faultline::leader_follower
