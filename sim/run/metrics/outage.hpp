// Outages and recovery, as clients saw them.
//
// An outage is a period in which operations were waiting or failing and none was answered. It runs
// from the start of the first operation that suffered to the next answer, or to the last failure if
// that came earlier: time in which no client asked is no evidence of anything.
#pragma once

#include <chrono>
#include <optional>
#include <span>
#include <vector>

#include "sim/run/metrics/arrival_log.hpp"
#include "sim/scenario/fault/settings.hpp"

namespace faultline {

/// Shorter interruptions show in availability and latency only.
inline constexpr Duration shortest_outage = std::chrono::milliseconds(100);

/// A lower share of failures is no episode, and delays no recovery.
inline constexpr double tolerated_failures = 0.001;

struct Outage {
  Time from{};
  Time to{};
  bool ongoing = false;  ///< nothing was answered between it and the end

  Duration length() const { return to - from; }
};

/// The latency above which an answer counts as late: twice the p99 of the calmer parts of the run,
/// plus `shortest_outage`.
Duration late_threshold(const ArrivalLog& operations);

/// How long an answer may take and still count as served: `default_deadline`, unless a later answer
/// is not even late among the operations before `first_fault`.
Duration deadline_of(const ArrivalLog& operations, Time first_fault);

/// The outages of `operations` between `from` and `to`, in order. `faults` ascend by start.
std::vector<Outage> find_outages(const ArrivalLog& operations, std::span<const FaultSpan> faults,
                                 Time from, Time to);

/// For each fault that starts between `from` and `to`: how long it took until `outages` (of any
/// subset of the operations, in any order) were over and failures were as rare as before.
struct Recovery {
  std::size_t span = 0;           ///< index into `faults`
  std::optional<Duration> after;  ///< none: not before the next fault, or the end
};
std::vector<Recovery> find_recoveries(const ArrivalLog& operations, std::span<const Outage> outages,
                                      std::span<const FaultSpan> faults, Time from, Time to,
                                      std::span<const Time> elections = {});

}  // namespace faultline
