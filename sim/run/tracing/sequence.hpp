// Chooses the events that explain a plug-in's violation or failure: faults, log lines and messages,
// in their order (docs/reference/output/mechanisms.md).
#pragma once

#include "sim/run/run.hpp"

namespace faultline {

/// What to film for the events from `from` to `to`, and for what led to them.
FilmSettings film_for_sequence(Time from, Time to);

/// `witness`: as in result.json.
Json sequence_of_violation(const Run& run, const Json& witness);

/// Returns the events of a run in which the running node is failing now.
Json sequence_of_failure(const Run& run, const std::string& text);
/// Returns the events of a run in which the running node has just violated an invariant.
Json sequence_of_invariant(const Run& run, const std::string& name, const std::string& text);

}  // namespace faultline
