// What a hunt checks unless the user names a check.
#pragma once

#include <string>

#include "sim/experiment/jobs/progress.hpp"
#include "sim/scenario/scenario.hpp"

namespace faultline {

struct DefaultCheck {
  std::string name;
  std::string note{};  ///< what a pass leaves unchecked
};

/// Chooses the check of the first store that a workload sees, or else a monitor's first check.
/// A built-in key-value store must be linearizable, and any other store must keep its claim.
DefaultCheck default_check(const Scenario& scenario, Progress& progress);

}  // namespace faultline
