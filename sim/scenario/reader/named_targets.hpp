#pragma once

#include "sim/scenario/scenario.hpp"

namespace faultline {

/// The targets of a fault as the scenario names them ("db/leader", "eu-west"), or the services
/// of a change. A partition has a list for each side that it names; all others have one list.
std::vector<std::vector<std::string>> named_targets(const Scenario& scenario,
                                                    const FaultSettings& fault);

}  // namespace faultline
