// What the workloads will ask of a service when the run begins, for models that start in their
// steady state (a warm cache).
#pragma once

#include <cstdint>
#include <functional>
#include <utility>
#include <vector>

#include "sim/check/history/operation.hpp"
#include "sim/core/distribution.hpp"
#include "sim/engine/topology.hpp"

namespace faultline {

/// The requests of one workload.
struct Demand {
  std::function<Key(RandomStream&)> draw_key;
  std::uint64_t keys = 0;  ///< how many different ones there are
  double read_rate = 0;    ///< single-key reads per second
  double write_rate = 0;
  Distribution value_size = Distribution::constant(0);  ///< bytes
  /// The clients' regions, each with its share of the requests.
  std::vector<std::pair<std::uint32_t, double>> from;
  Bytes row_size = 0;  ///< A row that was never written in the run has this size.
};

/// Takes the demand for one kind of request on the upstream at this position.
using DemandSink = std::function<void(std::size_t upstream, OperationKind, const Demand&)>;

}  // namespace faultline
