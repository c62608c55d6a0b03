// The history of a run while it is recorded and measured. Up to `exact_operations` operations it is
// kept in memory. A larger run keeps all but its latest operations in a temporary file.
#pragma once

#include <cstddef>
#include <limits>
#include <optional>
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
  explicit RunHistory(const History& history, std::size_t exact_operations = max_run_operations);

  /// In order of invocation. Indexing a const history gives a copy: keep no pointer to it.
  SpillVector<Operation> operations;
  std::vector<std::string>& workloads = memory_.workloads;
  std::vector<std::string>& regions = memory_.regions;
  /// The last `workloads` are not the scenario's. Each holds the requests that services with
  /// endpoints sent to one store on behalf of one workload (sim/model/store_log.hpp).
  struct Derived {
    std::uint32_t store = 0;                ///< its position among the services
    std::optional<std::uint16_t> origin{};  ///< none: they were sent for a consumer
  };
  std::vector<Derived> derived;

  std::size_t scenario_workloads() const { return workloads.size() - derived.size(); }
  /// The scenario's workload whose clients have caused the operations of this one, if any.
  std::optional<std::uint16_t> origin_of(std::uint16_t workload) const {
    const std::size_t first = scenario_workloads();
    return workload < first ? workload : derived[workload - first].origin;
  }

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
