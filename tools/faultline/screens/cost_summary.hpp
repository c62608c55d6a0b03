// What the terminal says of a scenario's bill.
#pragma once

#include <string>

#include "sim/summary/summary.hpp"

namespace faultline {

/// "1,234.56"; "-" of NaN.
std::string money(double amount);
/// The bill by service and item; empty if there is none.
std::string cost_summary(const summary::Summary& run);

}  // namespace faultline
