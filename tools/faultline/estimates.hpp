// Says which latencies are estimates, for commands whose summaries have no notes on services.
#pragma once

#include <span>

#include "sim/scenario/reader/region_latency.hpp"
#include "sim/scenario/reader/scenario.hpp"

#include "tools/faultline/console.hpp"

namespace faultline {

inline void warn_of_estimates(std::span<const Scenario> scenarios) {
  for (const Scenario& scenario : scenarios) {
    const std::string note = estimates_note(scenario.as_run);
    if (!note.empty()) console().warn(scenario.name + ": " + note);
  }
}

}  // namespace faultline
