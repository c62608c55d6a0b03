// The metrics of a batch job.
#pragma once

#include <cstdint>
#include <map>

#include "models/streaming/batch_job/parameters.hpp"
#include "models/streaming/job/job_monitor.hpp"

namespace faultline::batch_job {

inline constexpr EventKind tasks_finished = counter_metric("tasks");
inline constexpr EventKind backup_tasks = counter_metric("backup_tasks", {.headline = true});
inline constexpr EventKind retried_tasks =
    counter_metric("retried_tasks", {.headline = true, .better = MetricStyle::Better::less});

const Figures& batch_metrics();

struct ProgressStore : streaming::MetadataStore {
  std::map<std::uint32_t, std::uint64_t> offsets;  ///< by partition: where the next run begins
  Time next_run{};
};

class BatchMonitor final : public streaming::JobMonitor {
 public:
  BatchMonitor(const Service& service, const Parameters& parameters);

  ProgressStore& store() override { return store_; }
  void run_finished(Duration took);

  MonitorReport finish() override;

 private:
  Duration period_;
  ProgressStore store_;
  std::uint64_t runs_ = 0;
  std::uint64_t overruns_ = 0;
};

}  // namespace faultline::batch_job
