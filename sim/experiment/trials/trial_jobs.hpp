// Runs a list of trials in the process pool.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <vector>

#include "sim/experiment/jobs/jobs.hpp"
#include "sim/experiment/trials/trial_file.hpp"

namespace faultline {

/// How trials have ended. Positions are those of their jobs.
struct TrialsEnd {
  int status = exit_ok;                    ///< the largest of all
  std::set<std::size_t> left;              ///< have left what they measured
  std::map<std::size_t, ProcessEnd> lost;  ///< their processes have died
  bool complete = true;                    ///< false: it stopped before all were begun
};

/// Simulates all of `jobs`, `at_once` of them at the same time, and calls `finished` with how many
/// have left what they measured. Goes on without those whose process dies, unless most do, and
/// without whole results that cannot be written. Stops where there is no room for what is measured.
TrialsEnd run_trials(const std::vector<TrialJob>& jobs, std::size_t at_once,
                     const std::function<void(std::size_t)>& finished, Progress& progress);

/// Films the violation in the whole result that `job` was to leave. If `seed`, of the first trial
/// that counts, is not its own, that trial takes its place. The exit status.
int settle_result(TrialJob job, std::uint64_t seed, Progress& progress);

}  // namespace faultline
