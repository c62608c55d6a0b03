// What the replicas of one service hold: a ledger for each copy, and where keys have moved.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/core/flat_map.hpp"
#include "sim/model/service.hpp"
#include "sim/run/metrics/ledger.hpp"

namespace faultline {

class ReplicaTracker {
 public:
  explicit ReplicaTracker(const Service& service);

  /// Reports are passed to the ledger in batches.
  void holds(std::uint32_t copy, const ReplicaLedger::Report& report) {
    reports_[copy].push_back(report);
    if (reports_[copy].size() >= ReplicaLedger::most_reports) flush(copy);
  }
  /// The ledger of a copy, brought up to date.
  ReplicaLedger& flush(std::uint32_t copy);
  void flush_all();
  /// The members of that replica group have changed.
  void follow_members(const Service& service, std::uint32_t copy);
  /// By copy, as of the last flush.
  const std::vector<ReplicaLedger>& ledgers() const { return ledgers_; }
  std::size_t diverged_keys() const;
  /// Of all copies, since the last call.
  ReplicaLedger::Divergence take_divergence(Time now);
  /// Begins to time how long the diverged keys need to converge; the number of the watch.
  std::size_t watch(Time now);
  ReplicaLedger::Watch watched(std::size_t number) const;

  /// As of Observer.
  void moved(Key key, std::uint32_t copy, CameAlong what);
  void cleared(Key key, Value value, std::uint32_t copy) { cleared_[copy][key] = value; }
  /// Which copy a key has been moved to last; nothing if it never was.
  std::optional<std::uint32_t> moved_to(Key key) const;
  /// Of which value a copy has only the name left under a key; nil if of none.
  Value cleared_at(std::uint32_t copy, Key key) const;

 private:
  std::vector<ReplicaLedger> ledgers_;
  std::vector<std::vector<ReplicaLedger::Report>> reports_;  ///< by copy, not yet in its ledger
  FlatMap<Key, std::uint32_t> moved_;
  std::vector<FlatMap<Key, Value>> cleared_;  ///< by copy
};

}  // namespace faultline
