// How clients fared in a stretch of a whole run.
#pragma once

#include <cstdint>
#include <limits>

#include "tests/sim/run/whole_run.hpp"

namespace faultline::testing {

struct Fared {
  double all = 0;
  double well = 0;
  double share_well() const { return well / all; }
  double share_failed() const { return 1 - share_well(); }
};

/// Of the operations that were begun between two instants, in seconds: of one workload, or of all.
inline Fared fared(const WholeRun& world, double from, double to,
                   std::uint16_t workload = std::numeric_limits<std::uint16_t>::max()) {
  Fared sum;
  for (const Operation& each : world.history().operations) {
    const double at = seconds(each.invoked);
    if (at < from || at >= to || each.completed == never) continue;
    if (workload < world.history().workloads.size() && each.workload != workload) continue;
    ++sum.all;
    sum.well += each.outcome == Outcome::ok;
  }
  return sum;
}

}  // namespace faultline::testing
