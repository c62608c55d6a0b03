// When the requests of a workload arrive, and for which keys.
#pragma once

#include <string>

#include "sim/scenario/reader/reading.hpp"

namespace faultline {

/// Returns the pointer of its trace; empty if it has none.
std::string read_arrivals(Reading& reading, ObjectReader& workload, WorkloadSettings& settings);
void read_keys(Reading& reading, ObjectReader& workload, WorkloadSettings& settings);

}  // namespace faultline
