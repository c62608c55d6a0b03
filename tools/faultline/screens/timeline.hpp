// What was served over time, as rows of bars.
#pragma once

#include <string>
#include <vector>

#include "sim/findings/comparison.hpp"

namespace faultline {

/// A row for each group of clients that fared differently, and marks for the faults. Ends in a
/// blank line. The bars are ASCII unless the locale is UTF-8. If all runs served everything, it
/// draws the row `instead`, where one is given.
std::string timeline_text(const std::vector<summary::ComparedRun>& runs,
                          const findings::Comparison::Row& instead = {});

}  // namespace faultline
