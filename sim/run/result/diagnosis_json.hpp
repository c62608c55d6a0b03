// `diagnosis` and `resources` of result.json.
#pragma once

#include "sim/run/diagnosis/diagnose.hpp"
#include "sim/run/result/result.hpp"

namespace faultline {

/// Adds `diagnosis`, and the outages that hit only some keys. The result must already have its
/// workloads and its checks.
void add_diagnosis(const Run& run, const Diagnosed& diagnosis, Analysis& analysis);

/// Returns the resources of each phase, by its name.
Json resources_json(const Run& run);
/// Returns the resources of any stretch of the run.
Json resources_json(const Run& run, Time from, Time to);

}  // namespace faultline
