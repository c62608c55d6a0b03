// What a fault or a change does, as fields of its entry in a result's "faults".
#pragma once

#include "sim/scenario/json/json.hpp"
#include "sim/scenario/scenario.hpp"

namespace faultline {

/// An object with "extra_latency" and "loss" of a link fault, or "settings" and "restores" of a
/// change. It is empty for other kinds.
Json fault_effects(const Scenario& scenario, const FaultSettings& fault);

}  // namespace faultline
