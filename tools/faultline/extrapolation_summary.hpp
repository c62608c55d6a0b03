// What the terminal says of results that are extrapolated from a smaller run.
#pragma once

#include <string>

#include "sim/scenario/reader/json.hpp"

namespace faultline {

/// The line that marks them. `extrapolation`: of a result; null gives nothing.
std::string extrapolation_line(const Json& extrapolation, const std::string& lead = "");
/// The list of what does not scale.
std::string extrapolation_caveats(const Json& extrapolation);

}  // namespace faultline
