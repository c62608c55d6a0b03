// What a group keeps, and the steps that lead there: the state machine of its log. Every replica
// takes the same steps in the same order, and so has the same. Plain data without a Context.
//
// A key has versions, each with the timestamp of its transaction. Who writes it next locks it when
// the group prepares. As long as it is not known how that ends nobody can say what the key holds
// later than the timestamp of that step: t_TM of section 4.1.3 of the paper, for each key by itself
// (section 4.2.4).
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "models/replication/raft/log.hpp"
#include "sim/components/transactions/lock_manager.hpp"
#include "sim/components/transactions/versioned_record.hpp"
#include "sim/core/shared.hpp"

namespace faultline::spanner {

using Transaction = Attempt;

struct Write {
  Key key = 0;
  Value value = nil;
};

struct Step final : raft::Record {
  enum class Kind : std::uint8_t {
    prepared,   ///< this group can commit whatever happens, and waits for the decision
    committed,  ///< the decision, in the log of the coordinator's group alone
    ended,      ///< the same for the others, once they hear of it
    told        ///< the coordinator's group has told all others
  };
  Step(Kind what, const Transaction& of) : kind(what), transaction(of) {}
  Bytes bytes() const override {
    const Bytes keys = statements ? 8 * statements->reads().size() : 0;
    return 32 + keys + size * writes.size();
  }

  Kind kind;
  Transaction transaction;
  Shared<Statements> statements;  ///< prepared, committed: of all groups together,
  std::vector<Write> writes;      ///< and what this one is to write
  Bytes size = 0;                 ///< of each value
  bool alone = false;             ///< committed: no other group takes part
  std::optional<Time> commit;     ///< ended: at this timestamp, or not at all
};
using StepRef = std::shared_ptr<const Step>;

class Tablet final : public raft::Record {
 public:
  using Version = VersionedRecord::Version;
  /// A step that calls for another, and its timestamp.
  struct Open {
    StepRef step;
    Time stamp{};
  };
  using OpenSteps = std::map<std::uint64_t, Open>;  ///< by the transaction's number

  /// Of each key the latest `versions` are kept.
  explicit Tablet(std::int64_t versions) : versions_(static_cast<std::size_t>(versions)) {}

  /// Returns the keys that have a new version by that.
  std::vector<Key> apply(const StepRef& step, Time stamp) {
    const std::uint64_t number = step->transaction.number;
    switch (step->kind) {
      case Step::Kind::prepared:
        lock(*step, stamp);
        prepared_[number] = {step, stamp};
        return {};
      case Step::Kind::committed:
        lock(*step, stamp);
        if (!step->alone) decided_[number] = {step, stamp};
        return unlock(*step, stamp, stamp);
      case Step::Kind::ended: {
        const auto place = prepared_.find(number);
        if (place == prepared_.end()) return {};  // it has heard twice
        const Open prepared = place->second;
        prepared_.erase(place);
        return unlock(*prepared.step, prepared.stamp, step->commit);
      }
      case Step::Kind::told:
        decided_.erase(number);
        return {};
    }
    return {};
  }

  Version newest(Key key) const {
    const auto row = rows_.find(key);
    return row == rows_.end() ? Version() : row->second.newest();
  }
  /// What the key held at `moment`; nothing if that was collected.
  std::optional<Version> read(Key key, Time moment) const {
    const auto row = rows_.find(key);
    return row == rows_.end() ? Version() : row->second.read(ticks(moment));
  }
  /// Whether a transaction may still turn out to have written the key by `moment`.
  bool undecided(Key key, Time moment) const {
    const auto row = rows_.find(key);
    return row != rows_.end() && row->second.pending(ticks(moment));
  }

  const OpenSteps& prepared() const { return prepared_; }
  const OpenSteps& decided() const { return decided_; }
  std::vector<Key> keys() const {
    std::vector<Key> keys;
    for (const auto& [key, row] : rows_) keys.push_back(key);
    return keys;
  }
  Bytes bytes() const override {
    Bytes size = 0;
    for (const auto& [key, row] : rows_) size += 24 + row.newest().size;
    for (const auto& [number, open] : prepared_) size += open.step->bytes();
    for (const auto& [number, open] : decided_) size += open.step->bytes();
    return size;
  }

 private:
  static VersionedRecord::Timestamp ticks(Time moment) {
    return static_cast<std::uint64_t>(std::max<std::int64_t>(moment.time_since_epoch().count(), 0));
  }

  void lock(const Step& step, Time stamp) {
    for (const Write& write : step.writes) {
      VersionedRecord::Lock lock;
      lock.start = ticks(stamp);
      lock.value = write.value;
      lock.size = step.size;
      rows_[write.key].lock(lock);
    }
  }
  std::vector<Key> unlock(const Step& step, Time locked, std::optional<Time> commit) {
    std::vector<Key> changed;
    for (const Write& write : step.writes) {
      VersionedRecord& row = rows_[write.key];
      if (commit) {
        row.commit(ticks(locked), ticks(*commit), versions_);
        changed.push_back(write.key);
      } else {
        row.unlock(ticks(locked));
      }
    }
    return changed;
  }

  std::size_t versions_;
  std::map<Key, VersionedRecord> rows_;
  OpenSteps prepared_;
  OpenSteps decided_;
};

}  // namespace faultline::spanner
