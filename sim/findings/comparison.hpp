// The conclusion of a comparison.
#pragma once

#include <string>
#include <vector>

#include "sim/findings/finding.hpp"
#include "sim/summary/compared.hpp"

namespace faultline::findings {

/// Differences too small to matter are left out. If `brief`, the harms beyond the first findings
/// are only named.
Findings findings_of_comparison(const std::vector<summary::ComparedRun>& runs, bool brief = false);

}  // namespace faultline::findings
