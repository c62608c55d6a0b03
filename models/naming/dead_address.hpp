// What only a diagnosis may know of a name server's answer.
#pragma once

#include <algorithm>

#include "sim/model/addresses.hpp"
#include "sim/model/endpoint.hpp"
#include "sim/model/obstacle.hpp"

namespace faultline::naming {

inline constexpr ObstacleKind stale_record{
    "stale_record", "{service} still pointed {clients} to {node}, which was {state}"};

inline bool has_dead_address(const Addresses& answer, const World& world) {
  return std::ranges::any_of(answer.nodes(),
                             [&](EndpointId node) { return !world.endpoint(node).up(); });
}

}  // namespace faultline::naming
