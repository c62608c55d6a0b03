// What the summary of a run says about consistency.
#pragma once

#include <string>

#include "sim/scenario/json/document.hpp"
#include "sim/summary/summary.hpp"

namespace faultline {

/// The promises, the strongest first, and what broke the weakest of those that broke: who breaks a
/// weak promise breaks the strong ones, too. (Convergence stands apart; it is shown if it alone
/// broke.)
void add_consistency(std::string& text, const Json& result, const summary::Summary& run);

}  // namespace faultline
