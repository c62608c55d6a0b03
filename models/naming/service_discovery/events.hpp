// What results tell of registries. Each counts what it has found out itself, so that what three of
// them saw counts three times. The number is the instance's.
#pragma once

#include "sim/model/event_kind.hpp"

namespace faultline::service_discovery {

inline constexpr EventKind instance_registered{"instance registered", "registrations", true};
/// It has said that it wants no more requests.
inline constexpr EventKind instance_left{"instance left", "departures", true};
/// It has said nothing for too long.
inline constexpr EventKind instance_expired{"instance expired", "expirations", true};
/// Nobody expires any more: so many are silent that the fault is probably not theirs. The number
/// tells how many.
inline constexpr EventKind expiry_suspended{"expiry suspended", "suspensions", true};

}  // namespace faultline::service_discovery
