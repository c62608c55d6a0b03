// A sample of a workload's requests in a window of time, each with tags for the route that it took.
//
// The history counts, and the sample only divides: requests are counted exactly by kind, place,
// outcome, error and attempts, and the sampled requests of each such class share its count. So the
// weights add up to the window's requests, those that were never sent included.
#pragma once

#include <cstdint>
#include <set>
#include <vector>

#include "sim/run/diagnosis/evidence.hpp"

namespace faultline {

struct RoutedRequest {
  OperationId id = 0;
  Duration latency{0};
  bool served = false;
  double weight = 0;       ///< It stands for this many requests.
  std::uint64_t tags = 0;  ///< Each bit is a position in RouteSample::tags.
};

struct RouteSample {
  std::vector<RouteTag> tags;
  std::vector<RoutedRequest> requests;  ///< They ascend by latency.
};

/// Returns the nodes whose own requests a fault delays or fails. A partition strikes no node.
std::set<EndpointId> struck_nodes(const Run& run, const FaultSpan& span);

RouteSample sample_routes(const Evidence& evidence, std::uint16_t workload, TimeWindow time);

}  // namespace faultline
