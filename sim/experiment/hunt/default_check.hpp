// What a hunt checks unless the user names a check: the guarantee that the store claims.
#pragma once

#include <string>

#include "sim/experiment/jobs/progress.hpp"
#include "sim/scenario/scenario.hpp"

namespace faultline {

struct DefaultCheck {
  std::string name;
  std::string note{};  ///< for a store that does not claim to be linearizable
};

/// Of the first store that a workload sees, or else the first check that a monitor reports.
/// `always_linearizable`: the claims of a store of registers are not consulted.
DefaultCheck default_check(const Scenario& scenario, bool always_linearizable, Progress& progress);

}  // namespace faultline
