// Writes findings.json, from which the report takes its first lines. It is made anew whenever a
// report is drawn, so results of earlier versions get findings too.
#pragma once

#include <string>
#include <vector>

#include "sim/experiment/findings/findings.hpp"

namespace faultline {

/// {"findings": [...]}
Json findings_json(const std::vector<Finding>& findings);

/// Nothing is written for a folder whose results are missing or damaged: the report names the
/// damage. Both throw CannotWrite.
void write_findings(const std::string& folder);
void write_conclusion(const std::string& out, const std::vector<std::string>& folders);

}  // namespace faultline
