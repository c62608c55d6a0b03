// How long requests take without faults, and where they spend that time.
#pragma once

#include <optional>

#include "sim/experiment/findings/findings.hpp"

namespace faultline {

std::optional<Finding> finding_of_latency(const Json& result);

/// The largest part of the p99, where there is more than one service on the way or a queue.
std::optional<Finding> finding_of_slowest_hop(const Json& result);

}  // namespace faultline
