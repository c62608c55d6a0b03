// The result of a run that was stopped before its end.
#pragma once

#include "sim/run/result/result.hpp"

namespace faultline {

/// As analyse(), with the member "partial". Metrics leave out the operations in flight, and what
/// only a settled system can show is unknown. The run must have got beyond its warm-up.
Analysis analyse_partial(Run& run);

}  // namespace faultline
