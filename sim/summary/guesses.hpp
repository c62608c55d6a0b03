// Which parts of a result rest on the open "guesses" of its scenario.
#pragma once

#include <string>

#include "sim/scenario/scenario.hpp"

namespace faultline {

/// {"overlay": file name or null, "open": {pointer: value}}; null if no guess is open.
Json open_guesses(const Scenario& scenario);

/// Adds "rests_on" to the resources, limits and episodes of a result, and "guesses": open_guesses()
/// with the "busiest" guessed limits. Does nothing if no guess is open.
void add_guesses(Json& result, const Scenario& scenario);

/// "/services/orders/nodes"
std::string service_pointer(const std::string& service, const std::string& key);

}  // namespace faultline
