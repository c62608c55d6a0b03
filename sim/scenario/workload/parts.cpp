#include "sim/scenario/workload/parts.hpp"

namespace faultline {

Shared<Statements> record_parts(History& history, std::span<const Key> keys, std::size_t writes,
                                Value first) {
  Operation& whole = history.operations.back();
  whole.key = keys.size() + writes;
  Operation part = whole;
  part.part = true;
  part.kind = OperationKind::get;
  for (const Key key : keys) {
    part.key = key;
    history.operations.push_back(part);
  }
  part.kind = OperationKind::put;
  for (std::size_t i = 0; i < writes; ++i) {
    part.key = keys[i];
    part.written = first + i;
    history.operations.push_back(part);
  }
  return Shared<Statements>::make(keys, writes, first);
}

std::span<Operation> parts_of(History& history, OperationId transaction) {
  const Operation& whole = history.operations[transaction];
  if (whole.kind != OperationKind::transaction) return {};
  return std::span(history.operations).subspan(transaction + 1, whole.key);
}

void close_parts(History& history, OperationId transaction, std::span<const Value> observed) {
  const Operation& whole = history.operations[transaction];
  const std::span<Operation> parts = parts_of(history, transaction);
  for (std::size_t i = 0; i < parts.size(); ++i) {
    parts[i].completed = whole.completed;
    parts[i].outcome = whole.outcome;
    parts[i].error = whole.error;
    if (parts[i].reads() && i < observed.size()) parts[i].observed = observed[i];
  }
}

}  // namespace faultline
