// What is saturated in a run, or would be first.
#pragma once

#include <optional>
#include <vector>

#include "sim/experiment/findings/findings.hpp"

namespace faultline {

/// The diagnosed one, unless an episode names it. Else by the utilisation law: what would
/// saturate first, or what a scaled run would saturate at full size.
/// `episodes`: all but those of staleness.
std::optional<Finding> finding_of_bottleneck(const Json& result,
                                             const std::vector<const Json*>& episodes);

}  // namespace faultline
