// What the summary of a run says about load: a row for each service, and the bottleneck.
#pragma once

#include <string>

#include "sim/summary/summary.hpp"

namespace faultline {

std::string load_summary(const summary::Summary& run);

}  // namespace faultline
