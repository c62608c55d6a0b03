// Why requests took longer than those of another time, or of another run.
#pragma once

#include "sim/summary/run_harms.hpp"

namespace faultline::summary {

/// Returns what a store says that requests wait for ("waits_for"), unless the time went elsewhere.
/// Otherwise it returns the part of their path that grew most ("queue", "network" or "work") with
/// its growth as `length`, or the "limit" at that part, or "unknown".
Cause latency_cause(const Summary& run, const MetricRef& slow, const Summary& reference,
                    const MetricRef& fast);

}  // namespace faultline::summary
