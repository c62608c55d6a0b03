#include "sim/scenario/topology/shared_hosts.hpp"

#include <optional>
#include <utility>
#include <vector>

#include <fmt/format.h>

namespace faultline {
namespace {

/// Returns each warning with the position of the service that it is about.
std::vector<std::pair<std::size_t, std::string>> find_shared_hosts(const Scenario& scenario) {
  const Topology& topology = scenario.topology;
  const std::size_t hosts = topology.hosts.size() - scenario.client_hosts.size();
  std::vector<std::optional<std::size_t>> first_service(hosts);
  for (std::size_t service = scenario.services.size(); service-- > 0;) {
    for (const HostId host : scenario.services[service].hosts) {
      first_service[index_of(host)] = service;
    }
  }
  std::vector<std::size_t> idle(topology.zones.size());
  for (std::size_t host = 0; host < hosts; ++host) {
    if (!first_service[host]) ++idle[topology.hosts[host].zone];
  }
  std::vector<std::pair<std::size_t, std::string>> found;
  for (std::size_t service = 0; service < scenario.services.size(); ++service) {
    for (const HostId id : scenario.services[service].hosts) {
      const Host& host = topology.hosts[index_of(id)];
      const std::size_t first = *first_service[index_of(id)];
      if (first == service || !scenario.services[service].part_of.empty() || idle[host.zone] == 0)
        continue;
      found.emplace_back(
          service, fmt::format("{} and {} share the cores of {}, while {} of that zone's hosts {} "
                               "idle (use \"on\" to separate them)",
                               scenario.services[first].name, scenario.services[service].name,
                               host.name, idle[host.zone], idle[host.zone] == 1 ? "is" : "are"));
      break;
    }
  }
  return found;
}

}  // namespace

std::string shared_host_warnings(const Scenario& scenario) {
  std::string text;
  for (const auto& [service, warning] : find_shared_hosts(scenario)) text += warning + "\n";
  return text;
}

void note_shared_hosts(Scenario& scenario) {
  for (auto& [service, warning] : find_shared_hosts(scenario)) {
    scenario.services[service].notes.push_back(std::move(warning));
  }
}

}  // namespace faultline
