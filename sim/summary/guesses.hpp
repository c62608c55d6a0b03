// Which parts of a result rest on the open "guesses" of its scenario. guess_caveats.hpp words it.
#pragma once

#include <string>
#include <vector>

#include "sim/scenario/scenario.hpp"

namespace faultline {

/// JSON pointers into a scenario, the most decisive first.
using GuessList = std::vector<std::string>;

/// {"overlay": file name or null, "open": {pointer: value}}; null if no guess is open.
Json open_guesses(const Scenario& scenario);

/// Adds "rests_on" to the resources, limits and episodes of a result, and "guesses": open_guesses()
/// with the "busiest" guessed limits. Does nothing if no guess is open.
void add_guesses(Json& result, const Scenario& scenario);

/// The "rests_on" of a resource, a limit or an episode.
GuessList guesses_behind(const Json& subject);

/// `list` and the guessed arrival rates. `guesses`: see open_guesses().
GuessList with_guessed_load(GuessList list, const Json& guesses);

/// "/services/orders/nodes"
std::string service_pointer(const std::string& service, const std::string& key);

/// Those of `candidates` that are open, each once.
GuessList only_open(const GuessList& candidates, const Json& guesses);

}  // namespace faultline
