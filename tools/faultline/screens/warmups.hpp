// The terminal text for "warmup": "detect".
#pragma once

#include <string>

#include "sim/scenario/json/json.hpp"

namespace faultline {

/// What was found, for a line of a summary of `result` or of trials; empty if nothing was asked.
std::string warmup_found(const Json& result);

}  // namespace faultline
