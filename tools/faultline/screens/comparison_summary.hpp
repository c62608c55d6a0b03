// What the terminal shows of a comparison.
#pragma once

#include <string>
#include <vector>

#include "sim/summary/compared.hpp"

namespace faultline {

/// All settings that differ, and all metrics of all phases, for --verbose.
std::string comparison_table(const std::vector<summary::ComparedRun>& runs,
                             const std::vector<summary::DifferingSetting>& settings);

/// The short screen of single runs. `assumed`: phrases on the setup of each.
std::string comparison_screen(const std::vector<summary::ComparedRun>& runs,
                              const std::vector<summary::Names>& assumed);

}  // namespace faultline
