// Merges what the trials of a scenario found beside their numbers, for trials.json.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/record/diagnosis.hpp"
#include "sim/scenario/json/json.hpp"

namespace faultline {

/// Merges the diagnoses of several trials. An episode has the mean numbers of the trials that had
/// it. Unless requests failed in it, most trials must have had it. All but the episodes and the
/// bottleneck is the first trial's.
summary::Diagnosis diagnosis_of_trials(const std::vector<summary::Diagnosis>& diagnoses);

/// One trial's share in monitors_of_trials().
struct MonitoredTrial {
  std::uint64_t seed;
  const Json* reports;   ///< by service: "findings", "guarantees" and "metrics"
  const Json* services;  ///< by service: "phases"
};

/// By service, "findings" and "guarantees" that are true of all trials together. A finding that all
/// have in the same words keeps its placeholders, for the means. Any other has the numbers and the
/// seed of one trial, and says how many trials had it; unless it is bad, most must have.
Json monitors_of_trials(const std::vector<MonitoredTrial>& trials);

}  // namespace faultline
