// What the summary of a run says about consistency.
#pragma once

#include <string>

#include "sim/scenario/json/document.hpp"
#include "sim/summary/summary.hpp"

namespace faultline {

/// Lists the consistency models, the strongest first, with a counterexample of the weakest violated
/// one, which violates the stronger ones too. Convergence has one only if it alone is violated.
void add_consistency(std::string& text, const Json& result, const summary::Summary& run);

}  // namespace faultline
