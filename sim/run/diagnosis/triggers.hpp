// What set an episode off: a fault, a surge of load, or the start of the run.
#pragma once

#include <optional>
#include <vector>

#include "sim/run/diagnosis/evidence.hpp"

namespace faultline {

/// The requests a second that all open-loop workloads offered.
double offered_load(const Evidence& evidence, TimeWindow time);

/// A rise of that load, at the start of `harm` or shortly before, which is beyond chance.
std::optional<Surge> find_surge(const Evidence& evidence, TimeWindow harm);

/// Whether its load varies without stages.
bool has_own_peaks(const WorkloadSettings& workload);
/// Whether the workload starts only with a surge at `from`, or later.
bool is_part_of_surge(const Scenario& scenario, const WorkloadSettings& workload, Time from);

/// The faults and changes that were in force during `harm`, or less than `grace` before.
Trigger suspects_of(const Run& run, TimeWindow harm, Duration grace);
void add_suspects(Trigger& trigger, std::span<const FaultSpan> more);
std::vector<std::size_t> positions_of(std::span<const FaultSpan> faults);
/// Sets the trigger's `fault`, and lets the episode begin no earlier than its faults.
void anchor_trigger(Episode& episode, Time onset);

/// Makes suspects of the faults that began before an episode that has no trigger.
void blame_earlier_faults(const Run& run, Episode& episode);

/// How long after a fault or other harm new harm may still be due to it.
Duration grace_of(const Run& run);

/// Null if it is a fault.
const Change* change_of(const Run& run, const FaultSpan& span);
/// Returns what the operator of a store made of the change, or null if it is no such change.
const StoreOperation* operation_of(const Run& run, const FaultSpan& span);
/// Whether it is a change that was complete a good while before `at`.
bool is_old_change(const Run& run, const FaultSpan& span, Time at);
/// The change during an episode that it ended soon after.
std::optional<FaultSpan> find_remedy(const Run& run, const Episode& episode);

}  // namespace faultline
