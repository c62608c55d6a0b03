// From a run to its diagnosis.
#pragma once

#include "sim/record/diagnosis.hpp"
#include "sim/run/diagnosis/evidence.hpp"

namespace faultline {

/// Tests rival triggers and cures by reruns (sim/experiment/attribution).
struct Attributor {
  virtual ~Attributor() = default;
  /// Leaves in each trigger that it can test only what the harm needs. The worst come first.
  virtual void attribute(const Run& run, std::span<Episode> episodes) = 0;
  /// The outage of an episode that has `stayed_down`, if its service had those timeouts.
  virtual std::optional<Duration> cured_outage(const Run& run, const Episode& episode) = 0;
};

/// A diagnosis whose other members add_diagnosis() has yet to put into its record.
struct Diagnosed {
  struct LimitAtLoad {
    Limit limit;
    TimeWindow time;
    double load = 0;  ///< requests per second
  };
  summary::Diagnosis record;
  std::vector<Episode> episodes;  ///< The worst come first.
  std::optional<RequestPaths> paths;
  std::optional<LimitAtLoad> bottleneck, busiest;
  std::vector<std::optional<Delay>> verdicts;              ///< one for each of record.conflicts
  std::vector<std::pair<std::string, StaleSource>> stale;  ///< by workload
};

/// Without an `attributor`, rivals stay untested.
Diagnosed diagnose(const Evidence& evidence, Attributor* attributor);

}  // namespace faultline
