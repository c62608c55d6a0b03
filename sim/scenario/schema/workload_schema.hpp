// The JSON Schema of a workload.
#pragma once

#include "sim/model/registry.hpp"
#include "sim/scenario/json/json.hpp"

namespace faultline::json_schema {

Json workload_schema(const Registry& registry);

}  // namespace faultline::json_schema
