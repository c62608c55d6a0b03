#include "sim/check/history/run_history.hpp"

#include <stdexcept>

namespace faultline {

RunHistory::RunHistory(std::size_t exact_operations)
    : more_(memory_.more, SpillVector<Value>::unlimited, std::numeric_limits<std::uint32_t>::max(),
            "the reads of the run return more than 4,294,967,295 values (shorten /duration)"),
      operations(memory_.operations, exact_operations, max_run_operations,
                 "the run has more than 4,294,967,295 operations (shorten /duration)") {}

RunHistory::RunHistory(const History& history, std::size_t exact_operations)
    : RunHistory(exact_operations) {
  workloads = history.workloads;
  regions = history.regions;
  for (const Operation& operation : history.operations) {
    operations.push_back(operation);
    set_siblings(operations.back(), history.siblings(operation));
  }
}

const History& RunHistory::in_memory() const {
  if (large()) throw std::logic_error("the history of a large run is not in memory");
  return memory_;
}

void RunHistory::set_siblings(Operation& operation, std::span<const Value> values) {
  operation.more_begin = static_cast<std::uint32_t>(more_.size());
  operation.more_count = static_cast<std::uint16_t>(values.size());
  if (large()) more_.lower_limit(operations.size());
  for (const Value value : values) more_.push_back(value);
}

std::vector<Value> RunHistory::copy_siblings(const Operation& operation) const {
  std::vector<Value> values(operation.more_count);
  for (std::size_t i = 0; i < values.size(); ++i) values[i] = more_[operation.more_begin + i];
  return values;
}

}  // namespace faultline
