// The recommendation that opens a sweep's report.
#pragma once

#include "sim/findings/finding.hpp"
#include "sim/scenario/json/json.hpp"

namespace faultline {

/// Reads a sweep.json of any release. Throws Json::exception or summary::Damaged.
findings::Findings advice_on_sweep(const Json& sweep);

}  // namespace faultline
