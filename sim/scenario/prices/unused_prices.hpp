// The prices of a scenario's own list that no item of its bill uses.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "sim/scenario/scenario.hpp"

namespace faultline {

/// A note for each section of "prices" that has such a price. `billed_types`: the instance types
/// that are billed. Precondition: the scenario has a pricing.
std::vector<std::string> unused_price_notes(const Scenario& scenario,
                                            const std::set<std::string>& billed_types);

}  // namespace faultline
