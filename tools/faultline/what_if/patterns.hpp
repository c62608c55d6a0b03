// The values of --pattern that tools/starters/parts.json defines. Each may change the clients, set
// parameters of their store, and add services.
#pragma once

#include <string>
#include <vector>

#include "sim/scenario/json/document.hpp"
#include "sim/scenario/scenario.hpp"

namespace faultline::what_if {

bool is_listed_pattern(const std::string& typed);

/// Returns the pattern's values by their JSON pointers. A null removes a key. A generated scenario
/// also gets a load and keys at which the pattern's anomaly shows. `sides` are those of a
/// comparison, which the pattern treats alike.
Json pattern_assignments(const std::string& typed, const Json& written, const Scenario& scenario,
                         bool is_generated, const std::vector<Scenario>& sides);

}  // namespace faultline::what_if
