#include "models/streaming/stream_processor/stream_processor.hpp"

#include <algorithm>

namespace faultline::stream_processor {

StreamProcessor::StreamProcessor(Context& context, const Parameters& parameters)
    : JobNode(context, parameters),
      parameters_(parameters),
      load_(context.endpoint(), job_monitor(), streaming::task_slots, identity().slots) {}

void StreamProcessor::start() {
  hold_cores(true);
  JobNode::start();
}

void StreamProcessor::elected() { manager_ = std::make_unique<JobManager>(*this, parameters_); }

/// The order decides which reader a new pipeline gets, and clear() alone does not define it.
void StreamProcessor::cancel_tasks() {
  for (auto& pipeline : pipelines_) pipeline.reset();
  pipelines_.clear();
}

void StreamProcessor::on(EndpointId from, const JobStatus& status) {
  if (status.attempt < attempt_) return;
  if (status.attempt > attempt_) {
    cancel_tasks();
    attempt_ = status.attempt;
    deployed_by_ = from;
    triggered_ = 0;
    if (status.plan) deploy(*status.plan);
  }
  if (status.completed >= triggered_) {
    for (const auto& pipeline : pipelines_) pipeline->commit();
  }
  if (status.triggered > triggered_) {
    triggered_ = status.triggered;
    for (const auto& pipeline : pipelines_) pipeline->trigger_checkpoint(status.stops);
  } else if (status.completed < triggered_) {
    acknowledge();  // again, if the last one was lost
  }
}

void StreamProcessor::deploy(const Plan& plan) {
  for (const Deployed& each : plan) {
    if (each.member != identity()) continue;
    pipelines_.push_back(std::make_unique<Pipeline>(*this, parameters_, each.state, load_,
                                                    [this] { acknowledge(); }));
  }
}

void StreamProcessor::acknowledge() {
  const auto is_done = [](const auto& pipeline) { return pipeline->snapshot() != nullptr; };
  if (pipelines_.empty() || !std::ranges::all_of(pipelines_, is_done)) return;
  const auto all = std::make_shared<Snapshot>();
  for (const auto& pipeline : pipelines_) all->add(*pipeline->snapshot());
  faultline::tell<StreamProcessor>(context_.endpoint(), deployed_by_,
                                   CheckpointAck(attempt_, triggered_, all));
}

void StreamProcessor::on(EndpointId from, const CheckpointAck& ack) {
  if (manager_) manager_->acknowledged(from, ack);
}

}  // namespace faultline::stream_processor
