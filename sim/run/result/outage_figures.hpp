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
  struct Group : RequestFilter {
    std::vector<Outage> outages{};
  };

  WorkloadOutages(const Run& run, std::uint16_t workload);

  /// See late_threshold().
  Duration late() const { return late_; }
  const Deadlines& deadlines() const { return deadlines_; }
  const Sides& sides() const { return deadlines_.sides; }
  /// See phase_of().
  const std::vector<bool>& harmless() const { return harmless_; }
  const ArrivalLog& arrivals() const { return *arrivals_; }
  const ArrivalSummary& summary() const { return summary_; }
  /// That of all operations first.
  const std::vector<Group>& groups() const { return groups_; }
  /// Adds the tally of each named tenant or group to those of the workload's phases.
  void tally_tenants(std::uint16_t workload, std::vector<PhaseTally>& tallies);
  /// Adds `outage` to the metrics of a phase, also by kind, region and side, and `recovery_time`.
  /// The number of phases stands for "all".
  void add_to_phase(Json& metrics, std::size_t phase) const;
  /// One entry for each group of operations that had an outage: of sides, or all others.
  Json outages(bool of_sides) const;
  /// One entry for each time a fault fired.
  Json recoveries() const;

 private:
  void add_cutoffs();
  /// Returns the outages of the group that had the longest one in that time.
  Json longest_of_any_group(Time from, Time to, bool with_start_up) const;

  const Run& run_;
  Deadlines deadlines_;
  ArrivalSummary summary_;
  std::unique_ptr<const ArrivalLog> arrivals_;
  Duration late_{0};
  std::vector<bool> harmless_;
  std::vector<Group> groups_;
  std::map<std::string, std::vector<Outage>> of_tenants_;
  std::vector<Recovery> recoveries_;
};

/// The latency percentiles in the metrics of a phase that leave out more unanswered operations than
/// lie above them: "latency.p99", "kinds.put.latency.p99".
Json understated_percentiles(const Json& metrics);

/// Adds an outage that only some keys had to the metrics of a workload's `phases`.
void add_outage_of_keys(const Run& run, const Outage& outage, Json& phases);

/// When nodes of any service began to lead.
std::vector<Time> election_times(const Run& run);

}  // namespace faultline
