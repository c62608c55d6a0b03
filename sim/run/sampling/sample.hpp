// The part of a large run's history that the checks see.
//
// Every write has a value of its own. So a history that keeps a guarantee still keeps it without
// any of its reads, and without any write that no remaining read returned. A sample is such a part:
// a violation in it is a violation of the run.
#pragma once

#include <algorithm>
#include <cstdint>
#include <span>
#include <vector>

#include "sim/check/consistency/check.hpp"
#include "sim/run/run.hpp"
#include "sim/run/sampling/anomalies.hpp"

namespace faultline {

struct SampleWindow {
  Time at{};               ///< a third of its operations begin before
  std::size_t weight = 1;  ///< its share of the operations in windows
};

struct SamplePlan {
  /// About so many operations are chosen, half in windows of time and half by key. The writes that
  /// their reads returned may add as many again.
  std::size_t budget = 0;
  std::vector<SampleWindow> windows;  ///< ascending
  std::size_t windows_omitted = 0;    ///< there were too many faults for a window each

  std::size_t max_suspects() const { return std::max<std::size_t>(16, budget / 64); }
};

struct Sample {
  History history;
  std::vector<OperationId> ids;  ///< These are the operations' IDs in the run.
  std::uint64_t operations = 0;  ///< gets and puts
  bool complete = false;         ///< it has all gets and puts, so nothing was sampled
  double key_fraction = 1;       ///< This share of the keys is followed through the run.

  /// Makes the witnesses of a check of `history` name the operations of the run.
  void translate(CheckResult& result) const;
};

/// Wide windows at the start and end of every fault; narrow ones in every phase, at the first
/// elections, and evenly through the run.
SamplePlan plan_sample(const Run& run, std::size_t service);

/// Samples the gets, puts and transactions of `workloads`, in which `anomalies` were found.
Sample draw_sample(const RunHistory& history, std::span<const std::uint16_t> workloads,
                   const SamplePlan& plan, const Anomalies& anomalies);

/// A short history whose adds and removes leave counters or sets the same possible values as those
/// of `workloads` do (see check/consistency/strong_eventual.hpp).
History condense_updates(const RunHistory& history, std::span<const std::uint16_t> workloads,
                         DataKind kind);

}  // namespace faultline
