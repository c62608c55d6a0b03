// The parameters of batch_job. See parameters.cpp for meanings and ranges.
#pragma once

#include <chrono>
#include <cstdint>

#include "models/streaming/job/job_node.hpp"

namespace faultline::batch_job {

/// Deliberate bugs, which the checks must catch. Scenarios cannot set them.
enum class Flaw : std::uint8_t {
  none,
  offsets_first,     ///< the driver stores the new offsets before the tasks run
  skips_lost_tasks,  ///< the tasks of a lost node count as finished
  backups_count_too  ///< the output of a task with a backup goes into the results twice
};

struct Parameters : streaming::JobSettings {
  Parameters() { heartbeat_timeout = std::chrono::seconds(120); }

  Duration period = std::chrono::seconds(10);
  Duration startup_time = std::chrono::seconds(1);
  std::uint32_t min_tasks = 1;
  Distribution task_overhead = Distribution::constant(0.1);
  bool speculation = false;
  double speculation_quantile = 0.75;
  double speculation_multiplier = 1.5;

  Flaw flaw = Flaw::none;
};

}  // namespace faultline::batch_job
