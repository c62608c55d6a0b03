// The cells of a study as study.json keeps them.
#pragma once

#include <vector>

#include "sim/findings/comparison/study.hpp"
#include "sim/scenario/scenario.hpp"

namespace faultline {

/// Says how a run, or its trials, stood to each expectation of its scenario.
std::vector<findings::Objective> objectives_of(const Scenario& scenario, const Json& result,
                                               const summary::Summary& run);

/// Reads the conditions of a study.json, with their runs. Throws BadInput, which names `file`.
std::vector<findings::StudiedCondition> stored_conditions(const Json& study,
                                                          const std::string& file);

}  // namespace faultline
