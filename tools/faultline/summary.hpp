// What a person reads on the terminal after a run or a comparison: drawn from result.json alone, so
// that it says the same of a run that has just ended and of one from last year.
#pragma once

#include <string>
#include <vector>

#include "sim/scenario/reader/document.hpp"

namespace faultline {

std::string run_summary(const Json& result);
std::string comparison(const std::vector<Json>& results);

/// A line that says so if two results, or summaries of trials, have no workload in common.
std::string nothing_in_common(const Json& first, const Json& other);

/// What results do not meet, as comparison.json lists it: a scenario and a text each.
Json unmet_in(const std::vector<Json>& results);
/// The same list as lines.
std::string unmet_lines(const Json& unmet);

}  // namespace faultline
