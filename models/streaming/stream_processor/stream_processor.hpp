// A stream processor in the manner of Flink. Each slot of a node runs one pipeline over some of the
// partitions of a log's topic:
//
//     log -> source -> [buffer] -> stages ... -> [buffer] -> process (windows) -> [buffer] -> sink
//
// 1. Back pressure. Buffers are bounded, so a slow stage blocks those before it, and at last the
//    source. The backlog then grows in the log, and not in the job.
// 2. Event time (Akidau et al., "The Dataflow Model", 2015). A record tells of an event that
//    happened `event_delay` before it was published. The watermark of a partition is its highest
//    event time less `out_of_orderness`, and that of a pipeline the lowest of its partitions. A
//    window fires when the watermark passes its end; a record that comes after that is dropped.
// 3. Checkpoints (Carbone et al., "State Management in Apache Flink", 2017). The coordinator has
//    each source note its offsets and send a barrier down the pipeline. The barrier collects the
//    windows and the sink's transaction. When all have arrived, the checkpoint is complete.
// 4. Recovery. If a node is lost, the whole job restarts on the others from the last checkpoint,
//    and replays the log from there. If a node adds slots that the job can use, it stops at a
//    checkpoint and restarts without a replay.
// 5. A sink that commits when a checkpoint completes shows each record exactly once. One that
//    writes at once is faster, and shows the replayed records twice.
//
// The log's partitioning by key stands for the job's own: no records are shuffled between nodes.
#pragma once

#include <memory>
#include <vector>

#include "models/streaming/stream_processor/job_manager.hpp"
#include "models/streaming/stream_processor/pipeline.hpp"

namespace faultline::stream_processor {

class StreamProcessor final : public streaming::JobNode {
 public:
  using Parameters = stream_processor::Parameters;
  static constexpr std::string_view name = "stream_processor";
  static constexpr std::string_view summary =
      "Stream job on a log: windows, watermarks, checkpoints with replay, back pressure (Flink).";

  static const ParameterTable<Parameters>& parameters();
  static void settle(Parameters& parameters, const ServiceView& service, Settlement& out);
  static const Figures& figures() { return stream_metrics(); }
  static std::unique_ptr<Monitor> monitor(const Parameters& parameters, const Service& service) {
    return std::make_unique<StreamMonitor>(service, parameters);
  }

  StreamProcessor(Context& context, const Parameters& parameters);

  void start() override;
  void on(EndpointId from, const JobStatus& status);
  void on(EndpointId from, const CheckpointAck& ack);

 private:
  void elected() override;
  void deposed() override { manager_.reset(); }
  void members_changed() override { manager_->members_changed(); }
  void cancel_tasks() override;

  void deploy(const Plan& plan);
  void acknowledge();

  const Parameters& parameters_;
  std::unique_ptr<JobManager> manager_;
  EndpointId deployed_by_{};
  Attempt attempt_;
  std::uint64_t triggered_ = 0;  ///< the last checkpoint of this attempt
  commit_log::ConsumerLoad load_;
  std::vector<std::unique_ptr<Pipeline>> pipelines_;
};

}  // namespace faultline::stream_processor
