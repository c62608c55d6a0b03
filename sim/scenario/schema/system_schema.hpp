// JSON Schemas of the simulated system: its hosts, their prices, and its services.
#pragma once

#include "sim/model/catalog.hpp"
#include "sim/scenario/json/json.hpp"

namespace faultline::json_schema {

Json prices_schema();
Json topology_schema();
/// A service: what all have, and by its model what that has declared.
Json service_schema(const Catalog& catalog);

}  // namespace faultline::json_schema
