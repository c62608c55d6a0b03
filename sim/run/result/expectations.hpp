// Judges the expectations of a scenario against its result.
#pragma once

#include "sim/scenario/json/document.hpp"
#include "sim/scenario/scenario.hpp"

namespace faultline {

/// One entry an expectation: its text, the value found, whether it is met. A metric that the result
/// does not have is not met, and the entry says what there is. `all_met` becomes false if one is
/// not.
Json judge_expectations(const Scenario& scenario, const Json& result, bool& all_met);

/// Returns the expectation's own phase, or for "worst" the one from the first fault on that has the
/// least room to its bounds. `result` may be a summary of trials.
std::string judged_phase(const Expectation& expectation, const Json& result);

}  // namespace faultline
