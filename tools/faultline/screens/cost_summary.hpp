// What the terminal says of a scenario's bill.
#pragma once

#include <string>

#include "sim/run/wording.hpp"
#include "sim/summary/summary.hpp"

namespace faultline {

using wording::money;

/// The bill by service and item; empty if there is none.
std::string cost_summary(const summary::Summary& run);

}  // namespace faultline
