// Tracks what the replicas of a service hold, with a ledger for each shard, and where keys moved.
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
  /// Brings the ledger of a shard up to date, and returns it.
  ReplicaLedger& flush(std::uint32_t copy);
  void flush_all();
  /// The members of that replica group have changed.
  void follow_members(const Service& service, std::uint32_t copy);
  /// Returns the ledger of each shard, as of the last flush.
  const std::vector<ReplicaLedger>& ledgers() const { return ledgers_; }
  std::size_t diverged_keys() const;
  /// Returns the divergence of all shards since the last call.
  ReplicaLedger::Divergence take_divergence(Time now);
  /// Starts to time how long the diverged keys take to converge. Returns the timer's number.
  std::size_t watch(Time now);
  ReplicaLedger::Watch watched(std::size_t number) const;

  /// These mirror the methods of Observer.
  void moved(Key key, std::uint32_t copy, CameAlong what);
  void cleared(Key key, Value value, std::uint32_t copy) { cleared_[copy][key] = value; }
  /// Returns the shard to which a key last moved, or nothing if it never moved.
  std::optional<std::uint32_t> moved_to(Key key) const;
  /// Returns the value of a key whose data a shard has deleted after a move, or else nil.
  Value cleared_at(std::uint32_t copy, Key key) const;

 private:
  std::vector<ReplicaLedger> ledgers_;
  std::vector<std::vector<ReplicaLedger::Report>> reports_;  ///< These await each shard's ledger.
  FlatMap<Key, std::uint32_t> moved_;
  std::vector<FlatMap<Key, Value>> cleared_;  ///< It is indexed by shard.
};

}  // namespace faultline
