#include "sim/scenario/workload/operation_log.hpp"

#include <limits>
#include <vector>

#include "sim/check/history/run_history.hpp"
#include "sim/scenario/workload/parts.hpp"

namespace faultline {

OperationId OperationLog::begin(Request& request, std::uint16_t region, Time intended, bool part) {
  const auto number = static_cast<OperationId>(history_.operations.size());
  Operation& operation = history_.operations.emplace_back();
  operation.intended = intended;
  operation.invoked = queue_.now();
  operation.key = request.key;
  operation.session = request.session;
  operation.workload = workload_;
  operation.region = region;
  operation.kind = request.kind;
  operation.part = part;
  // A value that is written but once in the run: the operation's number, from 1 because 0 is nil.
  if (operation.writes()) request.value = Value{number} + 1;
  if (operation.writes() || operation.updates() || is_custom(operation.kind))
    operation.written = request.value;
  request.operation = number;
  return number;
}

void OperationLog::count_attempt(OperationId operation) {
  std::uint8_t& attempts = history_.operations[operation].attempts;
  if (attempts < std::numeric_limits<std::uint8_t>::max()) ++attempts;
}

void OperationLog::set_attempts(OperationId operation, int attempts) {
  history_.operations[operation].attempts = static_cast<std::uint8_t>(std::min(attempts, 255));
}

void OperationLog::close(OperationId number, Outcome outcome, Error error) {
  close(number, history_.operations[number], outcome, error);
}

[[gnu::always_inline]] inline void OperationLog::close(OperationId number, Operation& operation,
                                                       Outcome outcome, Error error) {
  operation.completed = queue_.now();
  operation.outcome = outcome;
  operation.error = error;
  if (operation.kind == OperationKind::transaction) close_parts(history_, number, {});
}

bool OperationLog::end(OperationId number, const Response& response) {
  if (!response.accepted()) {
    close(number, response.outcome, response.error);
    return false;
  }
  Operation& operation = history_.operations[number];
  operation.degraded = response.degraded();
  if (response.quality == Quality::substitute) {
    close(number, Outcome::failed, Error::unavailable);
    return false;
  }
  close(number, operation, Outcome::ok, Error::none);
  if (operation.kind == OperationKind::query && response.rows) note_rows(operation, *response.rows);
  if (operation.reads() || is_custom(operation.kind)) note_observed(operation, response.observed());
  if (operation.kind == OperationKind::transaction)
    close_parts(history_, number, response.observed());
  return true;
}

[[gnu::noinline]] void OperationLog::note_rows(Operation& operation, const FoundRows& rows) {
  std::vector<Value> found;
  found.reserve(rows.size());
  for (const FoundRow& row : rows) found.push_back(row.value);
  note_observed(operation, found);
}

void OperationLog::note_observed(Operation& operation, std::span<const Value> observed) {
  if (observed.empty()) return;
  operation.observed = observed.front();
  history_.set_siblings(operation, observed.subspan(1));
}

}  // namespace faultline
