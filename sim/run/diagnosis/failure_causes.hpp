// Gives every failed request of an episode one cause, or counts it as unexplained.
#pragma once

#include <vector>

#include "sim/run/diagnosis/limits.hpp"

namespace faultline {

/// `failed`: the episode's failures that were traced. `blocked`: what find_blockages() returned.
/// `usual`: the mean charges of a request while all is well.
FailureCauses count_causes(const Run& run, const LimitFinder& finder, const Episode& episode,
                           std::vector<TracedOperation> failed, std::vector<BlockedAttempt> blocked,
                           const Charges& usual);

}  // namespace faultline
