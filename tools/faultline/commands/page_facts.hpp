// What the report and the lab show of a run but do not decide: the "facts" of findings.json.
#pragma once

#include "sim/scenario/json/json.hpp"
#include "sim/summary/summary.hpp"

namespace faultline {

Json facts_json(const summary::Summary& run);

}  // namespace faultline
