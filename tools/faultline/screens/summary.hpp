// What a person reads on the terminal after a run: drawn from result.json alone, so
// that it says the same of a run that has just ended and of one from last year.
#pragma once

#include <string>
#include <vector>

#include "sim/findings/page.hpp"
#include "sim/scenario/json/document.hpp"

namespace faultline {

/// All metrics, checks and notes of a result.json or a trials.json, for --verbose.
std::string run_summary(const Json& result);
std::string run_summary(const Json& result, const summary::Summary& run,
                        const findings::Page& page);

std::string expectation_line(const std::string& text, bool met);

/// What results do not meet, as comparison.json lists it: a scenario and a text each.
Json unmet_in(const std::vector<Json>& results);
/// The same list as lines.
std::string unmet_lines(const Json& unmet);

}  // namespace faultline
