// What coordinators and shards say to each other.
#pragma once

#include <cstdint>
#include <string_view>

#include "sim/components/transactions/lock_manager.hpp"
#include "sim/components/transactions/partition_map.hpp"
#include "sim/core/shared.hpp"
#include "sim/core/words.hpp"

namespace faultline::atomic_commit {

using Transaction = Attempt;

/// Lock what is yours of these keys, and read it.
struct Executed;
struct Execute {
  static constexpr std::string_view name = "execute";
  using Reply = Executed;
  Bytes bytes() const { return 32 + 8 * statements->reads().size() + size; }
  /// After a restart, a duplicate would hide that the locks were lost in between.
  static bool once() { return true; }

  Transaction transaction;
  Shared<Statements> statements;
  Bytes size;  ///< of all values to write
};
struct Executed {
  static constexpr std::string_view name = "executed";
  bool accepted() const { return done; }
  Bytes bytes() const { return 32 + size; }

  Words<Statements::most_keys> values;  ///< of the receiver's keys, in their order
  Bytes size = 0;                       ///< of the values
  bool done = false;                    ///< false: another transaction stood in the way
};

/// From shard to shard: is whoever stands in a transaction's way waiting, too?
using Probe = faultline::Probe<Transaction>;
/// You wait in a circle, and are the youngest in it.
struct GiveUp {
  static constexpr std::string_view name = "give up";
  using Reply = void;
  Transaction transaction;
};

/// Can you commit, whatever happens from now on?
struct Vote;
struct Prepare {
  static constexpr std::string_view name = "prepare";
  using Reply = Vote;
  Transaction transaction;
  bool alone = false;  ///< no other shard is asked: do commit if you can
  /// As Forwarded: a shard that has committed alone and restarted would refuse a duplicate.
  bool once() const { return alone; }
};
struct Vote {
  static constexpr std::string_view name = "vote";
  bool yes = false;
  bool accepted() const { return yes; }
};

/// Three-phase commit: all have voted yes.
struct Noted {
  static constexpr std::string_view name = "noted";
};
struct PreCommit {
  static constexpr std::string_view name = "pre-commit";
  using Reply = Noted;
  Transaction transaction;
};

struct Decide {
  static constexpr std::string_view name = "decide";
  using Reply = Noted;
  Transaction transaction;
  bool commit = false;
};

/// From a shard in doubt: to the coordinator, or, with three phases, to the other shards.
enum class Standing : std::uint8_t {
  unknown,
  deciding,  ///< the coordinator is at it
  prepared,
  pre_committed,
  committed,
  aborted
};
struct Known;
struct Inquire {
  static constexpr std::string_view name = "inquire";
  using Reply = Known;
  Transaction transaction;
};
struct Known {
  static constexpr std::string_view name = "known";
  Standing standing = Standing::unknown;
};

// ---- Paxos Commit -------------------------------------------------------------------------------

/// From a shard to every acceptor: I vote yes.
struct Register {
  static constexpr std::string_view name = "register";
  using Reply = void;
  Transaction transaction;
  std::uint32_t shard = 0;  ///< its place among those that are bound
};
/// From an acceptor to the coordinator: I have it on record.
struct Registration {
  static constexpr std::string_view name = "registration";
  using Reply = void;
  Transaction transaction;
  std::uint32_t shard = 0;
};

/// Take nothing from earlier ballots any more, and tell me what you have. (Paxos, phase 1.)
struct Claimed;
struct Claim {
  static constexpr std::string_view name = "claim";
  using Reply = Claimed;
  Transaction transaction;
  std::uint64_t ballot = 0;
};
struct Claimed {
  static constexpr std::string_view name = "claimed";
  bool granted = false;
  std::uint64_t ballot = 0;  ///< if granted, that of `commit`, 0 if nothing was settled; else the
                             ///< one in the way
  bool commit = false;
  std::uint32_t votes = 0;
  bool accepted() const { return granted; }
};
/// This is the decision. (Phase 2.)
struct Settled;
struct Settle {
  static constexpr std::string_view name = "settle";
  using Reply = Settled;
  Transaction transaction;
  std::uint64_t ballot = 0;
  bool commit = false;
};
struct Settled {
  static constexpr std::string_view name = "settled";
  bool granted = false;
  bool accepted() const { return granted; }
};
/// All shards know how it ended.
struct Forget {
  static constexpr std::string_view name = "forget";
  using Reply = void;
  Transaction transaction;
};

}  // namespace faultline::atomic_commit
