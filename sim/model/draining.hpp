// Connection draining of one service: the requests that balancers have in flight at its nodes, how
// long its deployment may wait for them, and what stopping the nodes has cost.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "sim/core/time.hpp"

namespace faultline {

struct Draining {
  using InFlight = std::vector<std::uint32_t>;  ///< by node
  /// A change's `drain`, and the time to which requests in flight may extend it.
  struct Limit {
    Duration drain{0};
    std::optional<Duration> deregistration_delay{};
  };
  /// A drain that ended with requests in flight, or a time without a node in service.
  struct Harm {
    Time from{};
    Time to = never;
    std::string_view setting;
    std::uint32_t requests = 0;
  };

  std::vector<std::weak_ptr<const InFlight>> balancers;
  std::map<Time, Limit> limits;           ///< by the time of the change
  std::map<std::size_t, Harm> deadlines;  ///< It has the nodes that are draining.
  std::vector<Harm> cut_off;
  std::vector<Harm> downtimes;
  Time extended_until{};  ///< the end of the last drain that was extended

  std::uint32_t in_flight(std::size_t node) const {
    std::uint32_t sum = 0;
    for (const auto& balancer : balancers) {
      if (const auto requests = balancer.lock()) sum += (*requests)[node];
    }
    return sum;
  }
};

}  // namespace faultline
