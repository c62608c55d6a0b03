// The scenario's "max_events". It has no default, so it is in the scenario as run only where used.
#pragma once

#include <cstdint>
#include <optional>

#include "sim/scenario/scenario.hpp"

namespace faultline {

inline constexpr const char* max_events_key = "max_events";
inline constexpr std::uint64_t largest_max_events = std::uint64_t{1} << 53U;
/// Events that an operation explains. The rest are background events: heartbeats, gossip, timers,
/// and steps that take no time.
inline constexpr double events_per_operation = 100;
/// This limit applies to a run without "max_events".
inline constexpr double max_background_events = 1e11;

inline std::optional<std::uint64_t> max_events_of(const Scenario& scenario) {
  if (!scenario.as_run.contains(max_events_key)) return std::nullopt;
  return scenario.as_run[max_events_key].get<std::uint64_t>();
}

}  // namespace faultline
