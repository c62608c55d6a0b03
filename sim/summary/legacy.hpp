// Results of release 0.6 and earlier have some facts only in their sentences and names. These
// functions recover the fields, and leave a newer record as it is.
#pragma once

#include "sim/scenario/json/json.hpp"
#include "sim/summary/summary.hpp"

namespace faultline::summary {

/// Precondition: its findings have their `quotes`.
void recover_legacy_fields(Service& service);
void recover_legacy_fields(Check& check, const Summary& run);

/// Before 0.10, `availability` counted every success, however late, and `served_fraction` had what
/// it means today. Gives today's names to the metrics of stored workloads, or of their parts.
void upgrade_availability(Json& owners);

}  // namespace faultline::summary
