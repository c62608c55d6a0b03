// Where and how the runs of a sweep are executed. None of these options changes a result.
#pragma once

#include <cstdint>
#include <string>

#include "sim/experiment/sweep/executors/executor.hpp"
#include "sim/experiment/sweep/folder.hpp"

namespace faultline {

struct SweepRunOptions {
  std::int64_t jobs = 1;
  bool jobs_given = false;  ///< false: Slurm or MPI chooses the number of workers
  ExecutorOptions executor;
  std::string out;  ///< the sweep's folder; empty = a temporary one
  bool resume = false;
};

/// Notes the executor in the sweep's folder, for whoever resumes. Throws CannotWriteSweep.
void note_executor(const SweepRunOptions& options, const SweepFolder& folder);
/// Nor is it to be tried again, if the engine has taken no work that way.
void forget_executor(const SweepFolder& folder);
/// What the options leave open is as they said before.
void recall_executor(SweepRunOptions& options);

}  // namespace faultline
