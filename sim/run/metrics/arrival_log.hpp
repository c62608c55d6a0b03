// The operations of a workload in the order in which they were to start, reduced to what outages
// and warm-up detection look at. Of a large run they lie in a temporary file.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "sim/check/history/run_history.hpp"

namespace faultline {

/// A SpillVector with its own memory, for data that grows with a history.
template <class T>
struct ScratchVector {
  explicit ScratchVector(std::size_t max_in_memory)
      : limit(max_in_memory), items(memory, limit, SpillVector<T>::unlimited, "") {}

  std::size_t limit;
  std::vector<T> memory;
  SpillVector<T> items;
};

struct LoggedArrival {
  Time intended{};
  Time completed = never;
  std::uint16_t region = 0;
  OperationKind kind = OperationKind::get;
  bool served = false;  ///< see was_served()

  Duration latency() const { return completed - intended; }
};

/// Ascending by `intended`; equal ones in order of invocation.
using ArrivalLog = ScratchVector<LoggedArrival>;

/// Leaves out the parts of operations.
std::unique_ptr<const ArrivalLog> arrivals_of(const RunHistory& history, std::uint16_t workload);

}  // namespace faultline
