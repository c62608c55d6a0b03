// Finds the clients whose clocks order the writes of a store that uses client timestamps.
#pragma once

#include <optional>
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

/// The clients whose clock matters in place of that of a node, if clients stamp writes.
std::optional<std::string> stamping_client(const Scenario& scenario, const ServiceSettings& store,
                                           std::size_t node);

}  // namespace faultline
