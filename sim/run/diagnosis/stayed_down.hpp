// Finds a service whose driver kept it down although its store was back.
#pragma once

#include <optional>

#include "sim/run/diagnosis/diagnosis.hpp"

namespace faultline {

/// Precondition: the episode has its blockages.
std::optional<StayedDown> find_stayed_down(const Run& run, const Episode& episode);

}  // namespace faultline
