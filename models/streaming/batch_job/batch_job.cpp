#include "models/streaming/batch_job/batch_job.hpp"

#include <algorithm>

namespace faultline::batch_job {

/// The order decides which reader a new task gets, and clear() does not define it.
void BatchJob::cancel_tasks() {
  while (!executions_.empty()) executions_.erase(std::prev(executions_.end()));
  report_slots();
  hold_cores(false);
}

void BatchJob::report_slots() {
  const auto runs = [](const auto& each) { return each.second.records == nullptr; };
  slots_.set_in_use(static_cast<double>(std::ranges::count_if(executions_, runs)));
}

void BatchJob::on(EndpointId from, const Assignment& assignment) {
  if (assignment.version < assignment_version_) return;
  assignment_version_ = assignment.version;
  hold_cores(assignment.running);
  std::erase_if(executions_,
                [&](const auto& each) { return !assignment.attempts.contains(each.first); });
  for (const auto& [id, split] : assignment.attempts) {
    const auto [place, is_new] = executions_.try_emplace(id);
    Execution& execution = place->second;
    if (is_new) {
      execution.task.spawn(execute(from, id, split, execution));
    } else if (execution.records) {  // again, if the first was lost
      faultline::tell<BatchJob>(context_.endpoint(), from, TaskFinished(id, execution.records));
    }
  }
  report_slots();
}

Task<> BatchJob::execute(EndpointId driver, AttemptId id, InputSplit split, Execution& execution) {
  constexpr std::size_t records_per_fetch = 500;
  co_await sleep(parameters_.task_overhead.sample_duration(random()));
  streaming::ReaderPool::Loan reader(readers());
  reader.assign(split.partition, split.begin);
  const auto records = std::make_shared<Deliveries>();
  while (reader->position(split.partition) < split.end) {
    const Deliveries fetched = co_await reader->fetch(records_per_fetch);
    Duration work{0};
    for (const messaging::Delivery& delivery : fetched) {
      if (delivery.offset >= split.end) break;
      context_.endpoint().take_request();
      job_monitor().delivered(delivery);
      records->push_back(delivery);
      work += parameters_.work.sample_duration(random());
    }
    co_await compute(work);
  }
  execution.records = records;
  report_slots();
  faultline::tell<BatchJob>(context_.endpoint(), driver, TaskFinished(id, records));
}

void BatchJob::on(EndpointId from, const TaskFinished& finished) {
  if (scheduler_) scheduler_->finished(from, finished);
}

}  // namespace faultline::batch_job
