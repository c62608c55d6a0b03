// What an autoscaler tells of the service that it looks after.
#pragma once

#include "sim/model/event_kind.hpp"

namespace faultline::autoscaler {

/// How large the service is when the run begins; number = nodes, or cores of each.
inline constexpr EventKind begun{"begun with", "", true};
/// The service is to grow; number = what there is to be.
inline constexpr EventKind scaled_up{"scaled up", "scalings_up", true};
inline constexpr EventKind scaled_down{"scaled down", "scalings_down", true};
/// What the service has cost since this was last told: the time of each core that was there for it.
inline constexpr EventKind cores_paid{"cores paid for", "core_time", false, true};
/// The size that the autoscaler has ordered, nodes that are still starting included.
inline constexpr EventKind fleet_size =
    gauge_metric("fleet_size", {.chart = "Fleet size in nodes, or in cores per node"});

}  // namespace faultline::autoscaler
