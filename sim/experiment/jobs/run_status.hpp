// How far the run of a child process has come, in memory that it shares with its parent.
#pragma once

#include <atomic>
#include <cstdint>

namespace faultline {

struct RunStatus {
  enum class Step : std::uint8_t { simulating, settling, checking, writing };

  std::atomic<Step> step = Step::simulating;
  std::atomic<double> simulated = 0;          ///< the fraction of the workloads' duration
  std::atomic<double> settled = 0;            ///< the fraction of the time to settle
  std::atomic<std::uint64_t> operations = 0;  ///< recorded, once the simulation is over
  std::atomic<bool> partial = false;          ///< the simulation was stopped before its end
};

/// In a child: the watched run of this process keeps `status` up to date.
void report_run_to(RunStatus& status);

}  // namespace faultline
