// Isolation as checks of what the clients of a run saw: one for each level, by names as scenarios
// have them.
#pragma once

#include <string>
#include <vector>

#include "sim/check/consistency/check.hpp"
#include "sim/check/isolation/isolation_level.hpp"

namespace faultline {

/// "snapshot_isolation".
std::string_view check_name_of(IsolationLevel level);

struct IsolationCheck : CheckResult {
  std::vector<Anomaly> anomalies{};  ///< The kinds that were found, and that break this level.
};

/// One result for every level, the strongest first. `checked` counts transactions, `violations` the
/// anomalies that break the level. A get or put by itself is a transaction of one step.
std::vector<IsolationCheck> check_isolation_levels(const History& history,
                                                   const CheckOptions& options = {});

}  // namespace faultline
