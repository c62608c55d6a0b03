// What nodes say to each other about transactions. Whatever else the replicas of a group say is
// Raft's (models/replication/raft/messages.hpp).
#pragma once

#include <optional>
#include <string_view>
#include <utility>

#include "models/transactions/spanner/tablet.hpp"
#include "sim/core/words.hpp"
#include "sim/model/request.hpp"

namespace faultline::spanner {

/// A question for the leader of a group. Another replica that gets it hands it on, once.
struct ForLeader {
  bool passed_on = false;
};

/// Lock what is yours of these keys, and read it.
struct Executed {
  static constexpr std::string_view name = "executed";
  bool accepted() const { return error == Error::none; }
  Bytes bytes() const { return 32 + size; }

  Words<Statements::most_keys> values;  ///< of the group's keys, in their order
  Bytes size = 0;                       ///< of the values
  std::optional<EndpointId> leader;     ///< who has the locks
  Error error = Error::unavailable;
};
struct Execute : ForLeader {
  static constexpr std::string_view name = "execute";
  using Reply = Executed;
  /// After a restart, a duplicate would hide that the locks were lost in between.
  static bool once() { return true; }
  Execute(const Transaction& of, Shared<Statements> all, Bytes payload)
      : transaction(of), statements(std::move(all)), size(payload) {}
  Bytes bytes() const { return 32 + 8 * statements->reads().size() + size; }

  Transaction transaction;
  Shared<Statements> statements;
  Bytes size;              ///< of all values to write
  bool continues = false;  ///< The leader has locks of the transaction already.
};

/// What a transaction does in the end, if its leaders have not been told all of that.
struct FinalRows {
  Shared<Statements> statements{};
  Bytes size = 0;  ///< Each value to write is so large.
};

/// To the leaders that have the locks: make sure that you can commit, and tell the coordinator.
struct Prepare {
  static constexpr std::string_view name = "prepare";
  using Reply = void;
  Bytes bytes() const { return 24; }
  Transaction transaction;
  EndpointId coordinator{};
  FinalRows rows{};
};
struct Vote {
  static constexpr std::string_view name = "prepared";
  using Reply = void;
  Transaction transaction;
  bool yes = false;
  Time stamp{};  ///< yes: at this timestamp, or later
};

/// To the coordinator: commit, as soon as all the others can.
struct Committed {
  static constexpr std::string_view name = "committed";
  Error error = Error::indeterminate;
};
struct Commit {
  static constexpr std::string_view name = "commit";
  using Reply = Committed;
  /// A restarted coordinator would refuse a duplicate of what it has committed.
  static bool once() { return true; }
  Bytes bytes() const { return sizeof(transaction); }
  Transaction transaction;
  FinalRows rows{};
};

/// It was committed at this timestamp, or will never be.
struct Noted {
  static constexpr std::string_view name = "noted";
  bool done = false;
  Error error = Error::unavailable;  ///< if it is not
  bool accepted() const { return done; }
};
struct Decide : ForLeader {
  static constexpr std::string_view name = "decide";
  using Reply = Noted;
  Decide(const Transaction& of, std::optional<Time> at) : transaction(of), commit(at) {}
  Transaction transaction;
  std::optional<Time> commit;
};

/// From a group that has heard nothing, to the coordinator's.
struct Known {
  static constexpr std::string_view name = "known";
  bool decided = false;
  std::optional<Time> commit{};
};
struct Inquire : ForLeader {
  static constexpr std::string_view name = "inquire";
  using Reply = Known;
  explicit Inquire(const Transaction& of) : transaction(of) {}
  Transaction transaction;
};

/// What did your part of these keys hold at this moment?
struct Snapshot {
  static constexpr std::string_view name = "snapshot";
  bool accepted() const { return error == Error::none; }
  Bytes bytes() const { return 32 + size; }

  Words<Statements::most_keys> values;  ///< of the group's keys, in their order
  Bytes size = 0;                       ///< of the values
  std::optional<EndpointId> leader;     ///< of the group, if it had to be asked
  Error error = Error::unavailable;
};
struct Read : ForLeader {
  static constexpr std::string_view name = "read";
  using Reply = Snapshot;
  Read(Time at, Shared<Statements> all) : moment(at), statements(std::move(all)) {}
  Bytes bytes() const { return 32 + 8 * statements->reads().size(); }

  Time moment;
  Shared<Statements> statements;
};

}  // namespace faultline::spanner
