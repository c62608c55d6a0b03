// Turns a chain into a scenario. The roles of its parts decide who calls whom.
#pragma once

#include <string>
#include <vector>

#include "tools/faultline/chains/chain.hpp"

namespace faultline::what_if {

/// `compared` has the links of all chains that share its load, its own too. `regions` is empty
/// unless the user has chosen some. Throws BadInput.
Json scenario_of(const Chain& chain, const Chain& compared, std::vector<std::string> regions);

/// Connects the services of a chain. Settings that decide the steps of an application, such as its
/// work or the write policy of its cache, become those steps. Throws BadValue.
Json wired(const Chain& chain, Json services);

/// Returns the chain whose wiring the services of a scenario have, or else nothing.
Chain chain_in(const Json& scenario);

/// Returns values by JSON pointer, with the steps and calls that follow from them. Throws BadValue.
Json rewiring_for(const Json& scenario, const Json& assignments);

/// Whether the scenario is that of a chain, and wired() reads the setting at this JSON pointer.
bool decides_wiring(const Json& scenario, const std::string& pointer);

}  // namespace faultline::what_if
