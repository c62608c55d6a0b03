// What the terminal says of services that have headline metrics or a monitor. Each text is empty if
// the service has nothing of its kind.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "sim/scenario/json/json.hpp"
#include "sim/summary/summary.hpp"

namespace faultline {

/// Guarantees as measured and claimed, and the verdicts of its checks. The first violated check has
/// a witness; with `verbose` each has one.
std::string verdicts_of_service(const summary::Summary& run, const summary::Service& service,
                                bool verbose);

/// A table of the few parts that did worst, or else were largest.
std::string worst_parts(const Json& service);

}  // namespace faultline
