// What `capacity` has found, in words.
#pragma once

#include "sim/experiment/capacity/answer.hpp"
#include "sim/findings/finding.hpp"

namespace faultline::findings {

Findings findings_of_capacity(const capacity::LoadedScenario& scenario,
                              const capacity::SearchAnswer& answer);
Names notes_of_capacity(const capacity::LoadedScenario& scenario,
                        const capacity::TrialLimits& found);

/// "12.3 ms", "99.2 %", "invalid"
std::string reading_text(const capacity::ObjectiveValue& value, const std::string& unit);

}  // namespace faultline::findings
