// Dynamic batching, as in NVIDIA Triton: each accelerator runs one batch at a time from the node's
// queue. An idle one starts when a full batch waits, or when the oldest request has waited for
// `max_batch_delay`. All requests of a batch finish together.
#pragma once

#include <deque>
#include <vector>

#include "models/serving/inference/scheduler.hpp"

namespace faultline::inference {

class DynamicBatcher final : public Scheduler {
 public:
  DynamicBatcher(Context& context, const Parameters& parameters);

  void start() override;
  void submit(Job& job) override;
  std::int64_t waiting() const override { return std::ssize(queue_); }

 private:
  Task<> run(std::size_t engine);
  /// When an idle accelerator is to start the next batch.
  Time due() const;
  void alert_idle_engine();
  void take_batch(std::vector<Job*>& batch);

  std::int64_t max_batch_size_;
  Distribution time_per_request_;
  std::deque<Job*> queue_;
  std::vector<Alarm> idle_;  ///< Each engine has one, set while it has no batch.
};

}  // namespace faultline::inference
