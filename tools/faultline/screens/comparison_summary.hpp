// What the terminal shows of a comparison: the runs side by side, and the conclusion.
#pragma once

#include <string>
#include <vector>

#include "sim/summary/compared.hpp"

namespace faultline {

/// The settings and metrics in which single runs differ. `verbose`: all metrics of all phases.
std::string comparison_table(const std::vector<summary::ComparedRun>& runs,
                             const std::vector<summary::DifferingSetting>& settings, bool verbose);

/// `basis` says what the conclusion rests on: "means of 20 trials".
std::string conclusion_text(const std::vector<summary::ComparedRun>& runs, const std::string& basis,
                            bool verbose);

}  // namespace faultline
