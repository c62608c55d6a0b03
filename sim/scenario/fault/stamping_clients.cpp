#include "sim/scenario/fault/stamping_clients.hpp"

#include <algorithm>

#include "sim/engine/platform_file.hpp"

namespace faultline {

StampingClients stamping_clients(const Scenario& scenario, const ServiceSettings& store) {
  StampingClients found;
  if (store.library == nullptr || !store.clients_stamp_writes) return found;
  const auto is_store = [&](std::uint32_t each) {
    return scenario.services[each].name == store.name;
  };
  for (const ServiceSettings& caller : scenario.services) {
    if (std::ranges::none_of(caller.upstreams, is_store)) continue;
    for (std::size_t node = 0; node < caller.hosts.size(); ++node) {
      found.hosts.push_back(caller.hosts[node]);
      found.names.push_back(caller.node_name(node));
    }
  }
  const Topology& topology = scenario.topology;
  for (const WorkloadSettings& workload : scenario.workloads) {
    for (const auto& [site, share] : workload.from) {
      if (workload.target != store.name || share == 0) continue;
      const HostId host = found.hosts.emplace_back(scenario.client_hosts[site]);
      found.names.push_back(std::string(clients_prefix) +
                            topology.zones[topology.hosts[index_of(host)].zone].name);
    }
  }
  return found;
}

std::optional<std::string> stamping_client(const Scenario& scenario, const ServiceSettings& store,
                                           std::size_t node) {
  const std::vector<std::string> clients = stamping_clients(scenario, store).names;
  return clients.empty() ? std::nullopt : std::optional(clients[node % clients.size()]);
}

}  // namespace faultline
