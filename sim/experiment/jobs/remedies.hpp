// Which settings of a scenario to change when its run is too large or too long.
#pragma once

#include <string>

#include "sim/scenario/reader/scenario.hpp"

namespace faultline {

/// The least memory that the sessions of all workloads need, in bytes.
double memory_of_sessions(const Scenario& scenario);

/// "reduce /workloads/w/sessions (10000000)": the settings that probably take the most memory.
std::string memory_remedy(const Scenario& scenario);

/// "raise /services/db/heartbeat (1us)": the shortest duration of a service that is set below both
/// its default and `bound`; empty if there is none.
std::string period_remedy(const Scenario& scenario, Duration bound);

/// A period below this is a reason to expect that a run will not end.
inline constexpr Duration suspect_period = std::chrono::microseconds(100);

}  // namespace faultline
