// A run's availability, where no episode tells of it.
#pragma once

#include <optional>
#include <vector>

#include "sim/experiment/findings/findings.hpp"

namespace faultline {

/// Of a run without an episode of errors: a healthy one, one with very few requests, or one of a
/// release that made no diagnosis.
/// `episodes`: all but those of staleness.
std::optional<Finding> finding_of_availability(const Json& result,
                                               const std::vector<const Json*>& episodes);

}  // namespace faultline
