// What a store's settings promise and what they allow, whatever happened in the run.
#pragma once

#include "sim/run/run.hpp"

namespace faultline {

/// Adds "risks" and "guaranteed" (docs/reference/output/results.md) to the service's part of a
/// result.
void add_guarantees(Json& json, const Scenario& scenario, OwnerId service, const Claims& claims);

/// Adds "waits_for": whom reads and writes wait for, if the model says so.
void add_waits(Json& json, const ServiceSettings& store);

}  // namespace faultline
