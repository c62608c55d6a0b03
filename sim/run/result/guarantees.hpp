// What a store's settings promise and what they allow, whatever happened in the run.
#pragma once

#include "sim/run/run.hpp"

namespace faultline {

/// Adds "risks", "guaranteed" and their conditions (docs/reference/output/results.md) to a store's
/// part of a result.
void add_guarantees(Json& json, const Run& run, OwnerId service);

/// Adds what can lose the acknowledged data of a service that is no store, such as a broker.
void add_record_risks(Json& json, const ServiceSettings& service);

/// Adds "waits_for": whom reads and writes wait for, if the model says so and no change alters
/// that.
void add_waits(Json& json, const ServiceSettings& store);

}  // namespace faultline
