// The part "services" of result.json.
#pragma once

#include <vector>

#include "sim/run/result/bottleneck.hpp"

namespace faultline {

/// `tallies`: by workload, then by phase.
Json services_json(const Run& run, const std::vector<std::vector<PhaseTally>>& tallies,
                   const LoadAnalysis& load);

}  // namespace faultline
