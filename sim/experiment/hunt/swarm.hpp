// Fault schedules in which each seed has its own kinds of fault, pace and clients. A seed that
// leaves most kinds out reaches states that a mix of everything destroys too early.
#pragma once

#include <functional>

#include "sim/experiment/hunt/hunt.hpp"

namespace faultline {

/// Whether the workload sends ordinary requests straight to a store of registers, or to a script.
bool asks_registers(const Scenario& scenario, std::size_t workload);

/// A store refuses some operations, and only the reader of scenarios knows which.
using IsValid = std::function<bool(const Json&)>;

/// Returns `written`, from which `scenario` was read, with the faults of one seed. The seed also
/// chooses the settings in `drawn`: any of "duration", "arrivals", "keys", "mix" and "contact".
Json swarm_scenario(Json written, const Scenario& scenario, const Hazards& hazards,
                    const std::vector<std::string>& drawn, std::uint64_t seed,
                    const IsValid& is_valid);

}  // namespace faultline
