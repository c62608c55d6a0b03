// What results tell of connections: how many a service has had to open with those who ask it.
#pragma once

#include "sim/model/event_kind.hpp"

namespace faultline {

/// Somebody begins one with the node. Requests without a connection are none. The number is the
/// other's.
inline constexpr EventKind connection_taken{"connection taken", "connections_taken"};

}  // namespace faultline
