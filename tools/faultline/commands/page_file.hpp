// Writes findings.json, from which the report takes its first lines. It is made anew whenever a
// report is drawn, so results of earlier versions get findings too.
#pragma once

#include <string>
#include <vector>

#include "sim/findings/finding.hpp"

namespace faultline {

/// The "findings" and "facts" of a run or of its trials, which reports and the lab render.
Json page_json(const summary::Summary& run);

/// A result as --json prints it: with its page.
Json with_page(Json result);

/// All throw CannotWrite, and BadInput if a result is damaged.
void write_findings(const std::string& folder);
/// Adds the recommendation of a sweep, if the folder holds one.
void write_advice(const std::string& folder);
void write_conclusion(const std::string& out, const std::vector<std::string>& folders);

}  // namespace faultline
