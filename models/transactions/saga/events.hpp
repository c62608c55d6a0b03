// What results tell of sagas.
#pragma once

#include "sim/model/event_kind.hpp"

namespace faultline::saga {

/// Every step is done. Number, here and below: the saga's.
inline constexpr EventKind saga_completed{"saga completed", "completed"};
/// A step was refused: those before it are compensated.
inline constexpr EventKind saga_failed{"saga failed", "compensated"};
inline constexpr EventKind step_done{"step carried out", "steps"};
inline constexpr EventKind step_compensated{"step compensated", "compensations"};
/// For how long others could see what a service had written, and the saga was not over.
inline constexpr EventKind step_exposed{"step exposed", "exposed_time", false, true};

}  // namespace faultline::saga
