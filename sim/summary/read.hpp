// From a result to its summary. Only this knows the formats of earlier releases.
#pragma once

#include <string>

#include "sim/scenario/json/json.hpp"
#include "sim/summary/summary.hpp"

namespace faultline::summary {

/// Reads a result.json or a trials.json of any release, or a part of one. Throws BadInput, which
/// names `file` and the damaged value.
Summary read_summary(const Json& result, const std::string& file = "result.json");

/// Reads the "guesses" of a result.
Guesses read_guesses(const Json& guesses);

}  // namespace faultline::summary
