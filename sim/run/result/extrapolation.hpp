// Takes the result of a run at a fraction of the full size (sim/scenario/scaling/scale_down.hpp)
// back to full size. Rates and counts grow with the load. Utilisations grow by the utilisation law
// where a service did not shrink in proportion. Latencies and ratios stay as measured.
#pragma once

#include "sim/run/result/result.hpp"

namespace faultline {

/// Changes nothing at full size. Call it before expectations are checked.
void extrapolate(const Scenario& scenario, Analysis& analysis);

/// The service or link that would be overloaded at full size in this phase, though it was not in
/// the run; empty if there is none. `extrapolation`: of a result, or null.
std::string overloaded_at_full_size(const Json& extrapolation, const std::string& phase);

}  // namespace faultline
