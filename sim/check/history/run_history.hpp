// The history of a run while it is recorded and measured. Up to `exact_operations` operations it
// lies in memory; of a large run all but the latest operations lie in a temporary file.
#pragma once

#include <cstddef>
#include <limits>
#include <span>
#include <string>
#include <vector>

#include "sim/check/history/operation.hpp"
#include "sim/core/spill_vector.hpp"

namespace faultline {

inline constexpr std::size_t max_run_operations = std::numeric_limits<OperationId>::max();

class RunHistory {
  History memory_;
  SpillVector<Value> more_;

 public:
  explicit RunHistory(std::size_t exact_operations = max_run_operations);
  /// A copy of `history`.
  explicit RunHistory(const History& history, std::size_t exact_operations = max_run_operations);

  /// In order of invocation. Indexing a const history gives a copy: keep no pointer to it.
  SpillVector<Operation> operations;
  std::vector<std::string>& workloads = memory_.workloads;
  std::vector<std::string>& regions = memory_.regions;

  /// Whether there are more than `exact_operations` operations.
  bool large() const { return operations.spilled(); }
  /// For checkers. Throws std::logic_error if the history is large.
  const History& in_memory() const;

  /// What a read observed beyond its first value.
  std::vector<Value> siblings(const Operation& operation) const {
    return operation.more_count == 0 ? std::vector<Value>() : copy_siblings(operation);
  }
  void set_siblings(Operation& operation, std::span<const Value> values);

 private:
  std::vector<Value> copy_siblings(const Operation& operation) const;
};

}  // namespace faultline
