// Where the time of sampled requests went: in each service, and along each operation's critical
// path.
#pragma once

#include <span>
#include <vector>

#include "sim/run/metrics/request_sampler.hpp"
#include "sim/scenario/fault/settings.hpp"

namespace faultline {

/// Weighted sums, in seconds.
struct ServiceTimes {
  double requests = 0;    ///< that the service answered; the next three are of these
  double in_queue = 0;    ///< waiting for a thread, a core or a disk
  double in_service = 0;  ///< the rest of the time at the service, less `in_calls`
  double in_calls = 0;    ///< waiting for other services
  double on_path = 0;     ///< in queue or in service while a client was waiting for just that
};

struct LatencyBreakdown {
  std::vector<ServiceTimes> services;
  std::vector<double> end_to_end;  ///< by workload: until clients had an answer or gave up
};

/// By the phase in which operations were to start; the last entry is of all phases.
std::vector<LatencyBreakdown> break_down_latency(const History& history,
                                                 std::span<const RequestSpan> spans,
                                                 const std::vector<Phase>& phases,
                                                 std::size_t services);

}  // namespace faultline
