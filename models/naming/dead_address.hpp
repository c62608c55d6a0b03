// What only a diagnosis may know of a name server's answer.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>

#include "sim/model/addresses.hpp"
#include "sim/model/endpoint.hpp"
#include "sim/model/obstacle.hpp"

namespace faultline::naming {

inline constexpr ObstacleKind stale_record{
    "stale_record", "{service} still pointed {clients} to {node}, which was {state}"};

/// Which of a name's servers the request went to, if that is out of reach and another is not.
inline std::optional<std::uint32_t> dead_address_in(std::span<const EndpointId> servers,
                                                    const Inquiry& inquiry) {
  const auto asked = std::ranges::find(servers, inquiry.asked);
  if (asked == servers.end() || inquiry.reaches(inquiry.client, *asked) ||
      inquiry.count_reached(inquiry.client, servers) == 0) {
    return std::nullopt;
  }
  return static_cast<std::uint32_t>(asked - servers.begin());
}

inline bool has_dead_address(const Addresses& answer, const World& world) {
  return std::ranges::any_of(answer.nodes(),
                             [&](EndpointId node) { return !world.endpoint(node).up(); });
}

}  // namespace faultline::naming
