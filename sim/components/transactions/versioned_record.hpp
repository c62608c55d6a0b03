// One key of a store that keeps several versions: what was committed, and the lock of a transaction
// that is about to add to it.
//
// Snapshot isolation takes both (Berenson et al., "A critique of ANSI SQL isolation levels", SIGMOD
// 1995, section 4.2). A transaction reads what was committed when it began, whatever has come
// since, and keeps nobody from writing. Of two that overlap in time and write the same key only the
// first commits.
//
//   if (record.admits(start)) record.lock({start, primary, value, size, now});
//   record.commit(start, timestamp, 16);          // the lock becomes a version, the 16 latest stay
//   record.unlock(start);                         // or nothing has happened
//   const auto version = record.read(snapshot);   // nothing: it has been collected
//
// Timestamps come from outside, in one order for all keys. Old versions go by number, so that a key
// has a bounded size; whoever reads from too long ago has to begin again.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "sim/check/history/operation.hpp"

namespace faultline {

class VersionedRecord {
 public:
  /// A transaction is known by the one that it began at.
  using Timestamp = std::uint64_t;

  struct Version {
    Timestamp committed = 0;
    Value value = nil;
    std::uint64_t size = 0;  ///< bytes
  };
  struct Lock {
    Timestamp start = 0;
    Key primary = 0;         ///< the key whose lock decides for all locks of the transaction
    Value value = nil;       ///< to be written; nil: it only keeps others from writing
    std::uint64_t size = 0;  ///< bytes
    Time placed{};
  };

  /// What a transaction sees that began at `snapshot`; nothing if that was collected.
  std::optional<Version> read(Timestamp snapshot) const {
    const auto newer =
        std::find_if(versions_.begin(), versions_.end(),
                     [&](const Version& version) { return version.committed > snapshot; });
    if (newer != versions_.begin()) return *(newer - 1);
    if (collected_) return std::nullopt;
    return Version();
  }
  Version newest() const { return versions_.empty() ? Version() : versions_.back(); }

  /// Whether a transaction that began at `start` may still write here: nobody else is about to, or
  /// has since.
  bool admits(Timestamp start) const {
    return !lock_ && newest().committed <= start && barred_ < start;
  }
  void lock(const Lock& lock) { lock_ = lock; }
  const std::optional<Lock>& lock() const { return lock_; }
  bool locked_by(Timestamp start) const { return lock_ && lock_->start == start; }
  /// Whether what `snapshot` has to show may still come: the lock's transaction began before it.
  bool pending(Timestamp snapshot) const {
    return lock_ && lock_->start < snapshot && lock_->value != nil;
  }

  /// The lock of this transaction, if it is there, becomes a version. At most `most` versions stay.
  void commit(Timestamp start, Timestamp committed, std::size_t most) {
    if (!locked_by(start)) return;
    if (lock_->value != nil) versions_.push_back({committed, lock_->value, lock_->size});
    lock_.reset();
    if (versions_.size() <= most) return;
    versions_.erase(versions_.begin());
    collected_ = true;
  }
  void unlock(Timestamp start) {
    if (locked_by(start)) lock_.reset();
  }
  /// Takes the lock away for good: it does not come back with a message that is late. Nor does any
  /// that is older, which costs somebody another attempt, but no memory.
  void bar(Timestamp start) {
    unlock(start);
    barred_ = std::max(barred_, start);
  }

 private:
  std::vector<Version> versions_;  ///< the oldest first
  std::optional<Lock> lock_;
  Timestamp barred_ = 0;
  bool collected_ = false;  ///< there were older versions
};

}  // namespace faultline
