// Look-ups in the history of a run.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "sim/check/consistency/versions.hpp"
#include "sim/check/history/run_history.hpp"
#include "sim/model/key_tags.hpp"
#include "sim/scenario/scenario.hpp"

namespace faultline {

/// By index into the history's workloads: whether it is one of `workloads`.
inline std::vector<bool> workload_mask(const RunHistory& history,
                                       std::span<const std::uint16_t> workloads) {
  std::vector<bool> member(history.workloads.size());
  for (const std::uint16_t workload : workloads) member[workload] = true;
  return member;
}

/// Whether any operation of `workloads` may have changed a row whose key has no `ignored` bit. By
/// default those are the rows that a client can read.
inline bool has_writes(const RunHistory& history, std::span<const std::uint16_t> workloads,
                       Key ignored = consumer_key_bit) {
  const std::vector<bool> member = workload_mask(history, workloads);
  for (const Operation& operation : history.operations) {
    const bool changes =
        (operation.writes() || operation.updates()) && (operation.key & ignored) == 0;
    if (changes && member[operation.workload] && operation.outcome != Outcome::failed) return true;
  }
  return false;
}

/// The only operation that can have written `value`. It is `nobody` unless `value` is an ID plus 1.
inline OperationId writer_of(const RunHistory& history, Value value) {
  return value == nil || value > history.operations.size() ? nobody
                                                           : static_cast<OperationId>(value - 1);
}

/// Calls `visit(value)` for every value that a read returned.
template <typename Visitor>
void for_each_returned(const RunHistory& history, const Operation& read, Visitor visit) {
  visit(read.observed);
  if (read.more_count == 0) return;
  for (const Value value : history.siblings(read)) visit(value);
}

/// Whether an operation of this kind may change what is stored.
inline bool changes_data(OperationKind kind) {
  return kind != OperationKind::get && kind != OperationKind::scan && kind != OperationKind::query;
}

/// The service whose data an operation reads or writes, if any.
inline std::optional<std::uint32_t> keeper_of(const Scenario& scenario, const RunHistory& history,
                                              const Operation& operation) {
  if (operation.workload >= history.scenario_workloads())
    return history.derived[operation.workload - history.scenario_workloads()].store;
  return keeper_of(scenario.services, target_of(scenario, operation.workload));
}

}  // namespace faultline
