// What --load, --writes, --pattern, --keys and --skew change in a scenario's workloads.
#pragma once

#include <optional>
#include <string>

#include "sim/scenario/json/document.hpp"
#include "sim/scenario/scenario.hpp"

namespace faultline::what_if {

/// The number before one of these letters, as in "3x"; none if the text is something else.
std::optional<double> number_before(const std::string& text, const char* letters);

/// New values by JSON pointer. `option` has no dashes. Throws BadValue.
Json workload_edits(const std::string& option, const std::string& value, const Scenario& scenario);

/// The same for a change to the load "2k" or "3x" during the run.
Json load_change(const std::string& load, const Scenario& scenario);

/// Whether a value of --keys is their number, and not their distribution.
inline bool is_key_count(const std::string& value) {
  return value.find_first_of("-0123456789") == 0;
}

}  // namespace faultline::what_if
