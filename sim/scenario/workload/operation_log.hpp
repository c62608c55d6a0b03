// Writes what the clients of one workload ask and see into the history of the run.
#pragma once

#include <cstdint>
#include <span>

#include "sim/model/request.hpp"
#include "sim/scenario/workload/workload.hpp"

namespace faultline {

class OperationLog {
 public:
  explicit OperationLog(const WorkloadContext& context)
      : queue_(context.world.queue), history_(context.history), workload_(context.index) {}
  OperationLog(const EventQueue& queue, RunHistory& history, std::uint16_t workload)
      : queue_(queue), history_(history), workload_(workload) {}

  /// An operation begins now, for a client in `region`. Sets the request's operation, and for a
  /// write its value. `part`: see Operation::part.
  OperationId begin(Request& request, std::uint16_t region, Time intended, bool part = false);
  void count_attempt(OperationId operation);
  void set_attempts(OperationId operation, int attempts);
  /// It ends now. Returns whether the service has done what was asked.
  bool end(OperationId operation, const Response& response);
  void close(OperationId operation, Outcome outcome, Error error);

 private:
  void close(OperationId number, Operation& operation, Outcome outcome, Error error);
  void note_rows(Operation& operation, const FoundRows& rows);
  void note_observed(Operation& operation, std::span<const Value> observed);

  const EventQueue& queue_;
  RunHistory& history_;
  std::uint16_t workload_;
};

}  // namespace faultline
