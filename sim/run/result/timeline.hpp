// Coarse series of what was served and of other harms, which the terminal draws.
#pragma once

#include "sim/run/run.hpp"

namespace faultline {

/// A workload's "timeline" (docs/reference/output/results.md), from the rows of its series.
Json timeline_json(const Run& run, const std::string& workload, const Series& series);

/// The result's "trends": latency, stale reads and lag in the steps of a timeline.
Json trends_json(const Run& run, const Series& series);

}  // namespace faultline
