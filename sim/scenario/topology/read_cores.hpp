// Reads the "cores" of a host or of a service.
#pragma once

#include "sim/scenario/reader/reading.hpp"

namespace faultline {

/// A whole number, a fraction such as 0.5, or "500m" as Kubernetes writes it. 1 after a problem.
double read_cores(Reading& reading, const Located& at);

}  // namespace faultline
