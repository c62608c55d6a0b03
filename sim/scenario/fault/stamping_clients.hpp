// Whose clocks order the writes of a store that takes timestamps from its clients.
#pragma once

#include <string>
#include <vector>

#include "sim/scenario/scenario.hpp"

namespace faultline {

struct StampingClients {
  std::vector<HostId> hosts;
  std::vector<std::string> names;  ///< as targets of a clock fault
};

/// None if the store uses its own clocks.
StampingClients stamping_clients(const Scenario& scenario, const ServiceSettings& store);

/// Whose clock matters for a node of `store`: one of its stamping clients, or else the node itself.
std::string clock_target(const Scenario& scenario, const ServiceSettings& store, std::size_t node);

}  // namespace faultline
