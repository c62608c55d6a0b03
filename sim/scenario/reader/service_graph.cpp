// The relations between a scenario's services: which one answers, and whose data clients see.
#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "sim/scenario/reader/reading.hpp"
#include "sim/scenario/schema/metric_names.hpp"
#include "sim/scenario/service_cycles.hpp"

namespace faultline {

std::string ServiceSettings::node_name(std::size_t number) const {
  const auto copy = static_cast<std::uint32_t>(number / nodes_each());
  return fmt::format("{}/{}", name_of_copy(name, copies, copy), number % nodes_each());
}

std::optional<std::size_t> ServiceSettings::copy_named(std::string_view deployment) const {
  if (deployment == name) return copies == 1 ? 0 : copies;
  // A service without hosts is invalid, and may have been meant to have any number of shards.
  if (copies == 1 && !hosts.empty()) return std::nullopt;
  if (!deployment.starts_with(name + ".")) return std::nullopt;
  return list_position(deployment.substr(name.size() + 1));
}

std::optional<std::uint32_t> keeper_of(std::span<const ServiceSettings> services,
                                       std::uint32_t position) {
  while (!services[position].model->keeps_data()) {
    if (services[position].upstreams.empty()) return std::nullopt;
    if (services[position].model->has_endpoints()) return std::nullopt;
    position = services[position].upstreams.front();
  }
  return position;
}

const ServiceSettings& who_answers(std::span<const ServiceSettings> services,
                                   const ServiceSettings& target, OperationKind kind) {
  const ServiceSettings* at = &target;
  for (std::size_t way = 0; !at->model->keeps_data() && way < at->upstreams.size();) {
    if (at->model->passes_on(at->parameters.get(), way, kind)) {
      at = &services[at->upstreams[way]];
      way = 0;
    } else {
      ++way;
    }
  }
  return *at;
}

std::optional<std::uint32_t> position_of_service(const Scenario& scenario, std::string_view name) {
  const auto found = std::ranges::find(scenario.services, name, &ServiceSettings::name);
  if (found == scenario.services.end()) return std::nullopt;
  return static_cast<std::uint32_t>(found - scenario.services.begin());
}

std::uint32_t target_of(const Scenario& scenario, std::size_t workload) {
  return position_of_service(scenario, scenario.workloads[workload].target).value();
}

std::vector<std::uint16_t> workloads_reaching(const Scenario& scenario, std::uint32_t service) {
  std::vector<std::uint16_t> all;
  for (std::size_t i = 0; i < scenario.workloads.size(); ++i) {
    if (reaches(scenario.services, target_of(scenario, i), service))
      all.push_back(static_cast<std::uint16_t>(i));
  }
  return all;
}

bool spans_regions(const Scenario& scenario, const ServiceSettings& service) {
  const auto region = [&](HostId id) { return scenario.topology.hosts[index_of(id)].region; };
  return std::ranges::adjacent_find(service.hosts, std::not_equal_to(), region) !=
         service.hosts.end();
}

namespace {

/// The position of the service of this name, or of the target of such a workload.
std::optional<std::uint32_t> service_meant(const Scenario& scenario, const std::string& subject) {
  std::string service = subject;
  for (const WorkloadSettings& workload : scenario.workloads) {
    if (workload.name == subject) service = workload.target;
  }
  return position_of_service(scenario, service);
}

/// The stores that endpoints use for requests to `from`: those that have this check, if any does.
std::vector<std::uint32_t> stores_behind_endpoints(std::span<const ServiceSettings> services,
                                                   std::uint32_t from, std::string_view check) {
  std::set<std::uint32_t> stores;
  for (std::uint32_t i = 0; i < services.size(); ++i) {
    const Model* model = services[i].model;
    if (model == nullptr || !model->has_endpoints() || !reaches(services, from, i)) continue;
    for (const std::uint32_t upstream : services[i].upstreams) {
      if (const auto keeper = keeper_of(services, upstream)) stores.insert(*keeper);
    }
  }
  std::vector<std::uint32_t> found;
  std::ranges::copy_if(stores, std::back_inserter(found), [&](std::uint32_t store) {
    return std::ranges::contains(checks_of(services[store]), check);
  });
  return found.empty() ? std::vector(stores.begin(), stores.end()) : found;
}

}  // namespace

std::optional<std::uint32_t> keeper_seen_by(const Scenario& scenario, const std::string& subject) {
  const auto service = service_meant(scenario, subject);
  return service ? keeper_of(scenario.services, *service) : std::nullopt;
}

std::vector<std::uint32_t> checked_services(const Scenario& scenario, const std::string& subject,
                                            std::string_view check) {
  const auto from = service_meant(scenario, subject);
  std::vector<std::uint32_t> found;
  for (std::uint32_t i = 0; from && i < scenario.services.size(); ++i) {
    if (!std::ranges::contains(scenario.services[i].checkers, check, &Checker::name)) continue;
    if (scenario.services[i].name == subject) return {i};
    if (reaches(scenario.services, *from, i)) found.push_back(i);
  }
  const auto keeper = keeper_seen_by(scenario, subject);
  if (found.empty() && keeper) found.push_back(*keeper);
  return found.empty() && from ? stores_behind_endpoints(scenario.services, *from, check) : found;
}

bool leads_to(std::span<const ServiceSettings> services, std::uint32_t from, std::uint32_t to,
              Through through) {
  std::vector<bool> reached(services.size(), false);
  std::vector<std::uint32_t> unvisited{from};
  while (!unvisited.empty()) {
    const ServiceSettings& at = services[unvisited.back()];
    unvisited.pop_back();
    if (through == Through::forwarders && at.model != nullptr && at.model->has_endpoints())
      continue;
    for (const std::uint32_t upstream : at.upstreams) {
      if (!reached[upstream]) unvisited.push_back(upstream);
      reached[upstream] = true;
    }
  }
  return reached[to];
}

bool reaches(std::span<const ServiceSettings> services, std::uint32_t from, std::uint32_t to) {
  std::multimap<std::uint32_t, std::uint32_t> consumers;
  for (std::uint32_t each = 0; each < services.size(); ++each) {
    if (const auto source = source_of(services[each])) consumers.emplace(*source, each);
  }
  std::vector<bool> reached(services.size(), false);
  std::vector<std::uint32_t> unvisited{from};
  while (!unvisited.empty() && !reached[to]) {
    const std::uint32_t at = unvisited.back();
    unvisited.pop_back();
    if (reached[at]) continue;
    reached[at] = true;
    unvisited.insert(unvisited.end(), services[at].upstreams.begin(), services[at].upstreams.end());
    for (auto [each, end] = consumers.equal_range(at); each != end; ++each)
      unvisited.push_back(each->second);
  }
  return reached[to];
}

}  // namespace faultline
