// What was served over time, as rows of bars.
#pragma once

#include <string>
#include <vector>

#include "sim/summary/compared.hpp"

namespace faultline {

/// A row for each group of clients that fared differently, and marks for the faults. Ends in a
/// blank line. The bars are ASCII unless the locale is UTF-8.
std::string timeline_text(const std::vector<summary::ComparedRun>& runs);

}  // namespace faultline
