// A coarse series of what was served, which the terminal draws.
#pragma once

#include "sim/run/run.hpp"

namespace faultline {

/// A workload's "timeline" (docs/reference/output/results.md), from the rows of its series.
Json timeline_json(const Run& run, const std::string& workload, const Series& series);

}  // namespace faultline
