// Surges that a scenario spells out in stages. Their times and rates need no estimate.
#pragma once

#include <optional>

#include "sim/run/diagnosis/diagnosis.hpp"
#include "sim/scenario/scenario.hpp"

namespace faultline {

/// The rise of the planned open-loop load that was in progress in `onset`, the time around the
/// start of a harm, with its peak before `harm_end`. The usual load is the one that was held
/// longest before, or else the first.
std::optional<Surge> find_staged_surge(const Scenario& scenario, TimeWindow onset, Time harm_end,
                                       double min_factor);

}  // namespace faultline
