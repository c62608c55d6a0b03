// Where the time of sampled requests went: in each service, and along each operation's critical
// path.
#pragma once

#include <functional>
#include <optional>
#include <span>
#include <vector>

#include "sim/run/metrics/request_sampler.hpp"
#include "sim/scenario/fault/settings.hpp"

namespace faultline {

/// Weighted sums, in seconds.
struct ServiceTimes {
  double requests = 0;    ///< The next three times cover these answered requests.
  double in_queue = 0;    ///< waiting for a thread, a core or a disk
  double in_service = 0;  ///< the rest of the time at the service, less `in_calls`
  double in_calls = 0;    ///< waiting for other services
  double on_path = 0;     ///< in queue or in service while a client was waiting for just that
};

/// A service's part of an operation's critical path, in seconds.
struct ServiceHop {
  std::uint32_t service = 0;
  double network = 0;  ///< to the service and back
  double queue = 0;    ///< at the service, or for a connection to it
  double work = 0;     ///< in service, replication included
};

/// The mean critical path of the answered operations around one percentile of latency.
struct Waterfall {
  double total = 0;
  double client = 0;             ///< backoff, and attempts that were not answered
  std::vector<ServiceHop> hops;  ///< in the order in which they were first called
};

struct Waterfalls {
  struct OfKind {
    OperationKind kind;
    Waterfall p50;
    Waterfall p99;
  };
  Waterfall p50;
  Waterfall p99;
  std::vector<OfKind> kinds{};
};

struct LatencyBreakdown {
  std::vector<ServiceTimes> services;
  std::vector<double> end_to_end;  ///< by workload: until clients had an answer or gave up
  std::vector<std::optional<Waterfalls>> waterfalls;  ///< by workload
};

using PhaseOfOperation = std::function<std::optional<std::size_t>(const Operation&)>;

/// The result is indexed by the phase in which operations count. Its last entry covers all phases.
std::vector<LatencyBreakdown> break_down_latency(const RunHistory& history,
                                                 std::span<const RequestSpan> spans,
                                                 const std::vector<Phase>& phases,
                                                 const PhaseOfOperation& phase_of_operation,
                                                 std::size_t services);

}  // namespace faultline
