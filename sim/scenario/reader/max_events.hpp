// The scenario's "max_events". It has no default, so it is in the scenario as run only where used.
#pragma once

#include <cstdint>
#include <optional>

#include "sim/scenario/reader/scenario.hpp"

namespace faultline {

inline constexpr const char* max_events_key = "max_events";
inline constexpr std::uint64_t largest_max_events = std::uint64_t{1} << 53U;

inline std::optional<std::uint64_t> max_events_of(const Scenario& scenario) {
  if (!scenario.as_run.contains(max_events_key)) return std::nullopt;
  return scenario.as_run[max_events_key].get<std::uint64_t>();
}

}  // namespace faultline
