// The steps by which a hunt simplifies a failing scenario.
#pragma once

#include <vector>

#include "sim/scenario/json/document.hpp"

namespace faultline {

/// A time of a fault as a scenario writes it, in seconds; 0 if it has none.
double fault_time(const Json& fault, const char* key = "at");

/// `scenario` with a run of `end` seconds, and without the faults that begin later.
Json cut_off_at(Json scenario, double end);

/// Adds the scenario with all faults earlier, and with either half of each repeated fault.
void add_retimed(const Json& scenario, std::vector<Json>& steps);

/// Adds the scenario without each setting of its clients that the hunt has added to `base`.
void add_plainer_clients(const Json& scenario, const Json& base, std::vector<Json>& steps);

}  // namespace faultline
