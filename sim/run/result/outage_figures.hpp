// A workload's outages and its recovery from each fault, as result.json has them.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/run/metrics/outage.hpp"
#include "sim/run/metrics/tally.hpp"
#include "sim/run/run.hpp"
#include "sim/scenario/json/document.hpp"

namespace faultline {

class WorkloadOutages {
 public:
  /// The operations of one kind, of one region or side, of both, or all.
  struct Group {
    std::optional<OperationKind> kind;
    std::optional<std::uint16_t> region;
    std::optional<std::uint8_t> side{};
    std::vector<Outage> outages{};

    bool includes(OperationKind its_kind, std::uint16_t its_region, std::uint8_t its_side) const {
      return kind.value_or(its_kind) == its_kind && side.value_or(its_side) == its_side &&
             region.value_or(its_region) == its_region;
    }
  };

  WorkloadOutages(const Run& run, std::uint16_t workload);

  /// See late_threshold().
  Duration late() const { return late_; }
  /// See deadline_of().
  Duration deadline() const { return deadline_; }
  const Sides& sides() const { return sides_; }
  /// See phase_of().
  const std::vector<bool>& harmless() const { return harmless_; }
  const ArrivalLog& arrivals() const { return *arrivals_; }
  const ArrivalSummary& summary() const { return summary_; }
  /// That of all operations first.
  const std::vector<Group>& groups() const { return groups_; }
  /// Whether these operations had an outage until the `end` of a phase. An outage of under a second
  /// shows as latency only, unless it takes half of the phase.
  bool has_outage_until(Time end, OperationKind kind, std::uint16_t region,
                        std::uint8_t side) const;
  /// Whether the operation was answered after the `end` of its phase because of such an outage.
  bool held_past(const Operation& operation, Time end) const;
  /// Adds `outage` to the metrics of a phase, also by kind, region and side, and `recovery_time`.
  /// The number of phases stands for "all".
  void add_to_phase(Json& metrics, std::size_t phase) const;
  /// One entry for each group of operations that had an outage: of sides, or all others.
  Json outages(bool of_sides) const;
  /// One entry for each time a fault fired.
  Json recoveries() const;

 private:
  const Run& run_;
  Sides sides_;
  ArrivalSummary summary_;
  std::unique_ptr<const ArrivalLog> arrivals_;
  Duration late_{0};
  Duration deadline_ = default_deadline;
  std::vector<bool> harmless_;
  std::vector<Group> groups_;
  std::vector<Recovery> recoveries_;
};

/// The latency percentiles in the metrics of a phase that leave out more unanswered operations than
/// lie above them: "latency.p99", "kinds.put.latency.p99".
Json understated_percentiles(const Json& metrics);

/// When nodes of any service began to lead.
std::vector<Time> election_times(const Run& run);

}  // namespace faultline
