// The operations of a workload in the order in which they were to start, reduced to what outages
// and warm-up detection look at. A large run keeps them in a temporary file.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <vector>

#include "sim/check/history/run_history.hpp"
#include "sim/run/metrics/sides.hpp"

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
  bool served = false;     ///< see was_served()
  bool timed_out = false;  ///< no answer came; one that says "outcome unknown" is an answer
  Outcome outcome = Outcome::unknown;
  bool degraded = false;
  std::uint8_t side = 0;  ///< see Sides

  bool answered() const { return outcome == Outcome::ok || degraded; }
  Duration latency() const { return completed - intended; }
};

/// Ascending by `intended`; equal ones in order of invocation.
using ArrivalLog = ScratchVector<LoggedArrival>;
using ArrivalIterator = SpillVector<LoggedArrival>::Iterator;

/// The positions [first, end) of a log.
struct ArrivalRange {
  std::size_t first;
  std::size_t end;

  std::size_t size() const { return end - first; }
};
/// The operations that were to start in [from, to).
ArrivalRange intended_in(const ArrivalLog& operations, Time from, Time to);
/// Returns the failed share of the operations that ended before `completed_by`, or 0 if none did.
/// An answer that took longer than `stalled` counts as a failure.
double failure_share(const ArrivalLog& operations, ArrivalRange range, Time completed_by,
                     Duration stalled = Duration::max());

/// Which operations a workload has, so that searches for absent ones can be skipped.
struct ArrivalSummary {
  std::vector<std::uint8_t> groups;  ///< by kind, then by region: 1 if there is such an operation
  bool all_served = true;
  bool has_conflicts = false;
  bool has_parts = false;
  Duration max_latency{0};
};

/// It selects operations by their position in the history. An empty filter selects all.
using OperationFilter = std::function<bool(std::size_t)>;

/// Leaves out the parts of operations. Fills in `summary`, if given.
std::unique_ptr<const ArrivalLog> arrivals_of(const RunHistory& history, std::uint16_t workload,
                                              ArrivalSummary* summary = nullptr,
                                              const Sides& sides = {},
                                              const OperationFilter& only = {});

}  // namespace faultline
