// The obstacles of a connection on which TCP still backs off.
#pragma once

#include "sim/model/obstacle.hpp"

namespace faultline {

inline constexpr ObstacleKind client_backs_off{
    "stalled_connection",
    "{clients} still waited for TCP to retransmit on their connection to {node}"};
inline constexpr ObstacleKind peer_backs_off{
    "stalled_connection", "{node} still waited for TCP to retransmit on its connection to a peer"};

}  // namespace faultline
