// What name servers answer.
#pragma once

#include <algorithm>
#include <cstdint>
#include <span>

#include "sim/model/addresses.hpp"

namespace faultline {

/// As many of `nodes` as an answer holds. Of answers with one `turn` after the other each begins
/// with another node (RFC 1794), so that all of them get their share.
inline Addresses name_in_turn(std::span<const EndpointId> nodes, std::uint64_t turn) {
  Addresses answer;
  for (std::size_t i = 0; i < std::min(nodes.size(), Addresses::most); ++i) {
    answer.add(nodes[(turn + i) % nodes.size()]);
  }
  return answer;
}

/// It could not be found out.
inline Addresses not_known() {
  Addresses unknown;
  unknown.of = Addresses::Of::nobody;
  return unknown;
}

}  // namespace faultline
