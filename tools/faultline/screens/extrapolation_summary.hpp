// What the terminal says of results that are extrapolated from a smaller run.
#pragma once

#include <string>

#include "sim/scenario/json/json.hpp"

namespace faultline {

/// The line that marks them. `extrapolation`: of a result; null gives nothing.
std::string extrapolation_line(const Json& extrapolation, const std::string& lead = "");
/// Stands above the metrics of a system that would be overloaded at full size.
std::string overload_line(const Json& extrapolation);
/// The list of what does not scale.
std::string extrapolation_caveats(const Json& extrapolation);

}  // namespace faultline
