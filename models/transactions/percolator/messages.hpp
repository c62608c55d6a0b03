// What coordinators, shards and the timestamp oracle say to each other.
#pragma once

#include <string_view>

#include "sim/components/transactions/versioned_record.hpp"
#include "sim/core/shared.hpp"
#include "sim/core/words.hpp"
#include "sim/model/request.hpp"

namespace faultline::percolator {

using Timestamp = VersionedRecord::Timestamp;
inline constexpr Timestamp no_timestamp = 0;

/// To the oracle: a timestamp later than all before.
struct Stamp {
  static constexpr std::string_view name = "timestamp";
  Timestamp timestamp = no_timestamp;
};
struct GetTimestamp {
  static constexpr std::string_view name = "get timestamp";
  using Reply = Stamp;
};

/// What did your part of these keys hold at `start`?
struct Snapshot {
  static constexpr std::string_view name = "snapshot";
  bool accepted() const { return done; }
  Bytes bytes() const { return 32 + size; }

  Words<Statements::most_keys> values;  ///< of the receiver's keys, in their order
  Bytes size = 0;                       ///< of the values
  bool done = false;                    ///< false: that is not known any more, or not yet
};
struct Read {
  static constexpr std::string_view name = "read";
  using Reply = Snapshot;
  Bytes bytes() const { return 32 + 8 * statements->reads().size(); }

  Timestamp start;
  Shared<Statements> statements;
};

/// Lock your part of the keys, if nobody has written them since `start`.
struct Locked {
  static constexpr std::string_view name = "locked";
  bool yes = false;
  Timestamp served = no_timestamp;  ///< the latest snapshot that was shown before
  bool accepted() const { return yes; }
};
struct Prewrite {
  static constexpr std::string_view name = "prewrite";
  using Reply = Locked;
  Bytes bytes() const { return 40 + 8 * statements->reads().size() + size; }

  Timestamp start;
  Shared<Statements> statements;
  Bytes size;  ///< of all values to write
};

/// To the shard of the primary: the transaction is to be committed, if its lock is still there.
struct Committed {
  static constexpr std::string_view name = "committed";
  bool yes = false;
};
struct CommitPrimary {
  static constexpr std::string_view name = "commit primary";
  using Reply = Committed;
  Bytes bytes() const { return 40 + 8 * statements->reads().size(); }

  Timestamp start;
  Timestamp commit;
  Shared<Statements> statements;
};
/// To the other shards, afterwards: it has been.
struct Replaced {
  static constexpr std::string_view name = "replaced";
};
struct CommitSecondary : CommitPrimary {
  static constexpr std::string_view name = "commit secondary";
  using Reply = Replaced;
};

/// From the coordinator: it will not be.
struct RollBack {
  static constexpr std::string_view name = "roll back";
  using Reply = void;
  Bytes bytes() const { return 32 + 8 * statements->reads().size(); }

  Timestamp start;
  Shared<Statements> statements;
};

/// From who has found an old lock, to the shard of its primary: committed, or never to be.
struct Ended {
  static constexpr std::string_view name = "transaction ended";
  Timestamp commit = no_timestamp;  ///< none: rolled back
};
struct End {
  static constexpr std::string_view name = "end transaction";
  using Reply = Ended;
  Timestamp start = no_timestamp;
  Key primary = 0;
};

}  // namespace faultline::percolator
