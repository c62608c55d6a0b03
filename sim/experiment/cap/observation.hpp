// What one run shows of a store. Each function simulates, and so needs a process of its own.
#pragma once

#include "sim/experiment/cap/answer.hpp"
#include "sim/experiment/cap/partitions.hpp"

namespace faultline::cap {

/// The number of the node that leads at the end; unknown if none does, or several.
Measured observe_leader(const TestedStore& store, const Scenario& scenario);

Calm observe_calm(const TestedStore& store, const Scenario& scenario);

Row observe_partition(const TestedStore& store, const Scenario& scenario,
                      const NetworkPartition& partition, const PartitionTiming& timing);

}  // namespace faultline::cap
