// Reads strict JSON, such as results and presets. Json::parse() would compile the parser again in
// each library, and without optimisation in the cold ones.
#pragma once

#include <iosfwd>
#include <string_view>

#include "sim/scenario/json/json.hpp"

namespace faultline {

/// Throws Json::parse_error.
Json parse_strict(std::string_view text);
Json parse_strict(const std::istream& in);

/// Returns a value that is_discarded() if the input is not JSON.
Json parse_or_discard(std::string_view text);
Json parse_or_discard(const std::istream& in);

}  // namespace faultline
