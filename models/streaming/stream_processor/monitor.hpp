// The metrics of a stream job, and where in its pipeline the time goes.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "models/streaming/job/job_monitor.hpp"
#include "models/streaming/stream_processor/parameters.hpp"
#include "models/streaming/stream_processor/state.hpp"

namespace faultline::stream_processor {

inline constexpr Reason restarting{Reason::Role::change,
                                   "{service} restarted from its last checkpoint",
                                   "checkpoint_interval", "x0.5"};
inline constexpr EventKind restarts =
    counter_metric("restarts", {.headline = true, .better = MetricStyle::Better::less})
        .with(restarting);
inline constexpr EventKind checkpoints = counter_metric("checkpoints");
inline constexpr EventKind checkpointing = samples_of("checkpointing", Unit::duration);
/// Like Flink's counters, these count a replayed record again.
inline constexpr EventKind record_windowed{"record windowed"};
inline constexpr EventKind behind_watermark{"record behind the watermark"};
inline constexpr EventKind late_records = counter_metric("late_records");

const Figures& stream_metrics();

struct CheckpointStore : streaming::MetadataStore {
  std::map<std::uint32_t, PartitionState> partitions;  ///< It has the last completed checkpoint.
  bool deployed = false;                               ///< the job has run before
};

class StreamMonitor final : public streaming::JobMonitor {
 public:
  /// Summed over all pipelines.
  struct StageTimes {
    std::string name;
    streaming::TimeIntegral busy{};
    streaming::TimeIntegral blocked{};  ///< by a full buffer behind it
  };

  StreamMonitor(const Service& service, const Parameters& parameters);

  CheckpointStore& store() override { return store_; }
  /// The source, the operators, the sink.
  StageTimes& stage(std::size_t position) { return stages_[position]; }
  streaming::TimeIntegral& pipelines() { return pipelines_; }
  void dropped_late() { has_late_records_ = true; }
  /// Whether the partition has been without records for long, and holds back a watermark.
  void set_stalling(std::uint32_t partition, bool stalls);

  void report_times() override;
  std::vector<ServicePart> parts() const override;
  MonitorReport finish() override;

 private:
  bool has_given_up_records() const override { return has_late_records_; }

  CheckpointStore store_;
  std::vector<StageTimes> stages_;
  streaming::TimeIntegral pipelines_;
  bool has_late_records_ = false;
  std::set<std::uint32_t> stalling_;
};

}  // namespace faultline::stream_processor
