// A worker runs its share of a sweep's pending tasks, on any machine that sees the sweep's folder.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/experiment/jobs/progress.hpp"
#include "sim/experiment/sweep/folder.hpp"

namespace faultline {

struct WorkerShare {
  std::uint64_t number = 1;  ///< from 1
  std::uint64_t of = 1;
};

/// Runs the tasks of the share that have no result yet, `jobs` at a time, and returns their largest
/// exit status. Stops with exit_bad_input if results cannot be written. Throws BadInput.
int run_share(const SweepPlan& plan, const SweepFolder& folder, const WorkerShare& share,
              std::int64_t jobs, Progress& progress);

/// Simulates one task in a process of its own: the exit status. If it cannot write, it leaves word
/// in the folder of why, so that who runs the sweep says it once for all.
int carry_out_alone(const SweepPlan& plan, std::uint64_t number, const SweepFolder& folder);

/// Lists what workers are to share. Throws CannotWriteSweep.
void write_pending(const SweepFolder& folder, const std::vector<std::uint64_t>& numbers);

}  // namespace faultline
