#include "sim/experiment/cap/store.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/core/try_to.hpp"
#include "sim/experiment/refuse.hpp"
#include "sim/scenario/json/standardized.hpp"
#include "sim/scenario/reader/reader.hpp"
#include "sim/scenario/schema/parameter_roles.hpp"
#include "sim/scenario/workload/workload.hpp"

namespace faultline::cap {
namespace {

/// A lock store or a shard map serves no clients.
bool serves_clients(const Scenario& scenario, std::uint32_t position) {
  const auto is_internal_to = [&](const ServiceSettings& other) {
    return std::ranges::contains(other.upstreams, position) &&
           (other.model->keeps_data() ||
            (other.model->finds_copies() && other.upstreams.front() != position));
  };
  bool reached = false;
  for (std::size_t i = 0; i < scenario.workloads.size(); ++i) {
    if (target_of(scenario, i) == position) return true;
    reached |= reaches(scenario.services, target_of(scenario, i), position);
  }
  return reached && std::ranges::none_of(scenario.services, is_internal_to);
}

void find_sites(const Scenario& scenario, const ServiceSettings& service, TestedStore& store) {
  const Topology& topology = scenario.topology;
  std::set<std::uint32_t> regions;
  std::set<std::uint32_t> zones;
  for (const HostId id : service.hosts) {
    regions.insert(topology.hosts[index_of(id)].region);
    zones.insert(topology.hosts[index_of(id)].zone);
  }
  store.spans_regions = regions.size() > 1;
  store.clients_at_sites = zones.size() > 1;
  for (std::size_t node = 0; node < service.hosts.size(); ++node) {
    const Host& host = topology.hosts[index_of(service.hosts[node])];
    const std::string& place = store.spans_regions      ? topology.regions[host.region]
                               : store.clients_at_sites ? topology.zones[host.zone].name
                                                        : host.name;
    auto site = std::ranges::find(store.sites, place, &StoreSite::place);
    if (site == store.sites.end())
      site = store.sites.insert(site, {place, place.substr(place.rfind('/') + 1)});
    site->nodes.push_back(node);
  }
  if (service.hosts.size() != 2 || !store.clients_at_sites) return;
  // Clients in a third place put either node of a pair into a minority.
  for (std::uint32_t i = 0; i < topology.zones.size() && store.sites.size() == 2; ++i) {
    const Zone& zone = topology.zones[i];
    const bool is_third = store.spans_regions ? !regions.contains(zone.region)
                                              : regions.contains(zone.region) && !zones.contains(i);
    const std::string& place = store.spans_regions ? topology.regions[zone.region] : zone.name;
    if (is_third) store.sites.push_back({place, place.substr(place.rfind('/') + 1)});
  }
}

/// This lets the scenario be stored in another folder.
void make_paths_absolute(Json& json, const Scenario& scenario) {
  if (json.is_structured()) {
    for (Json& each : json) make_paths_absolute(each, scenario);
  }
  if (!json.is_string()) return;
  auto& text = json.get_ref<std::string&>();
  for (const auto& [name, path] : scenario.files) {
    const std::size_t at = text == name ? 0 : text.find("(" + name);
    if (at != std::string::npos)
      text.replace(at == 0 ? 0 : at + 1, name.size(), std::filesystem::absolute(path).string());
  }
}

constexpr std::array dropped_keys{
    "faults",     "changes",  "expect", "sweep",       "guesses", "overlay", "resamples",  "scale",
    "resilience", "interval", "warmup", "description", "$schema", "designs", "conditions", "rows"};
constexpr std::array dropped_load_keys{"start",    "stop", "max_operations",
                                       "arrivals", "keys", "sessions"};

void refuse_dates(const Document& design, const Scenario& scenario) {
  for (const ServiceSettings& service : scenario.services) {
    for (const ParameterInfo& info : service.model->parameters().info()) {
      if (!info.dates || std::holds_alternative<std::monostate>(service.parameter(info.name)))
        continue;
      throw BadInput({design.problem(pointer_to(pointer_to("/services", service.name), info.name),
                                     "cap has a schedule of its own (remove it)")});
    }
  }
}

/// Each range of each shard needs a key. A cluster adapts to fewer keys by itself.
std::int64_t min_keys_of(const Scenario& scenario) {
  std::int64_t most = 1;
  for (const ServiceSettings& router : scenario.services) {
    const ParameterValue ranges = value_in_role(router, ParameterInfo::Role::ranges);
    if (ranges == ParameterValue() || !router.part_of.empty()) continue;
    const std::int64_t shards = router.upstreams.empty()
                                    ? std::ssize(router.hosts)
                                    : scenario.services[router.upstreams.front()].copies;
    const bool has_ranges = is_set_to(router, ParameterInfo::Role::partitioner, "range");
    most = std::max(most, shards * (has_ranges ? std::get<std::int64_t>(ranges) : 1));
  }
  return most;
}

/// A light load on few keys, in which rare kinds of requests are as frequent as the others.
Json as_probe(Json workload, std::int64_t min_keys) {
  for (const char* key : dropped_load_keys) workload.erase(key);
  workload.update({{"arrivals", {{"poisson", "10/s"}}},
                   {"keys", {{"count", std::max<std::int64_t>(min_keys, 20)}}},
                   {"sessions", 2}});
  if (!workload.contains("mix")) return workload;
  for (Json& weight : workload["mix"]) weight = weight == 0 ? 0 : 1;
  return workload;
}

void add_clients(TestedStore& store, const std::string& name, const Json& workload,
                 std::size_t site, const Topology& topology) {
  if (!store.clients_at_sites && site > 0) return;
  Json& copy =
      store.base["workloads"][name + (store.clients_at_sites ? "-" + store.sites[site].label : "")];
  copy = as_probe(workload, store.min_keys);
  // The two sessions of a region stay together, in its first zone.
  const std::string& place = store.sites[site].place;
  const auto zone = std::ranges::find_if(
      topology.zones, [&](const Zone& each) { return topology.regions[each.region] == place; });
  if (store.clients_at_sites) copy["from"] = zone == topology.zones.end() ? place : zone->name;
  store.site_of_workload.push_back(site);
}

/// The sites in the regions of a workload. A region without nodes becomes a site.
std::set<std::size_t> home_sites(const Topology& topology, const WorkloadSettings& workload,
                                 TestedStore& store) {
  if (!store.clients_at_sites) return {0};
  std::set<std::size_t> found;
  for (const auto& [from, share] : workload.from) {
    if (share == 0) continue;
    const std::uint32_t region =
        workload.zones.contains(from) ? workload.zones.at(from).region : from;
    const std::string& name = topology.regions[region];
    const auto is_there = [&](const StoreSite& site) {
      const auto zone = std::ranges::find(topology.zones, site.place, &Zone::name);
      return site.place == name || (zone != topology.zones.end() && zone->region == region);
    };
    if (std::ranges::none_of(store.sites, is_there)) store.sites.push_back({name, name});
    for (std::size_t site = 0; site < store.sites.size(); ++site) {
      if (is_there(store.sites[site])) found.insert(site);
    }
  }
  return found;
}

/// Returns the store by itself: with clients at every site, and nothing but a router in front.
TestedStore place_clients(const Scenario& scenario, std::uint32_t position, TestedStore& store) {
  const ServiceSettings& service = scenario.services[position];
  std::string entry = service.name;
  for (const ServiceSettings& router : scenario.services) {
    if (router.model->finds_copies() && std::ranges::contains(router.upstreams, position))
      entry = router.written_name();
  }
  const Json written = std::exchange(store.base["workloads"], Json::object());
  const Json direct =
      direct_clients(entry, *service.model, service.parameters.get(), store.spans_regions);
  TestedStore alone = store;
  for (std::size_t i = 0; i < scenario.workloads.size(); ++i) {
    const WorkloadSettings& workload = scenario.workloads[i];
    if (is_passive(workload) || !reaches(scenario.services, target_of(scenario, i), position))
      continue;
    const Json& own = written.at(workload.name);
    const bool is_direct = scenario.services[target_of(scenario, i)].written_name() == entry;
    for (std::size_t site = 0; site < alone.sites.size(); ++site)
      add_clients(alone, workload.name, is_direct ? own : direct, site, scenario.topology);
    for (const std::size_t site : home_sites(scenario.topology, workload, store))
      add_clients(store, workload.name, own, site, scenario.topology);
  }
  return alone;
}

}  // namespace

std::uint32_t TestedStore::position() const {
  return static_cast<std::uint32_t>(
      std::ranges::find(scenario.services, service, &ServiceSettings::name) -
      scenario.services.begin());
}

Document design_for(const std::string& name, const ClusterShape& shape, const Registry& registry) {
  Json design = named_store(name, shape, registry);
  // Without slow messages, all followers would be equally fresh.
  design["topology"]["between_zones"]["latency"] = "mixture(0.97: 0.5ms, 0.03: 10ms)";
  return Document::parse(design.dump(), design["name"]);
}

TestedStore store_in(const Json& written, const Scenario& scenario,
                     const ServiceSettings& service) {
  TestedStore store{scenario.name, service.name, true};
  store.base = has_per_region(written) ? scenario.as_run : written;
  store.scenario = scenario;
  find_sites(scenario, service, store);
  return store;
}

std::vector<TestedStore> stores_in(const Document& design, bool of_design, const Registry& registry,
                                   const std::string& folder) {
  const Scenario given = read_scenario(design, registry, folder);
  Json root = standardized(design, registry, folder).root();
  if (has_per_region(root)) root = given.as_run;
  for (const char* key : dropped_keys) root.erase(key);
  make_paths_absolute(root, given);
  refuse_dates(design, given);
  const Scenario calm = read_derived(root, design.name(), registry);
  const std::int64_t min_keys = min_keys_of(calm);
  std::vector<TestedStore> stores;
  for (std::uint32_t i = 0; i < calm.services.size(); ++i) {
    const ServiceSettings& service = calm.services[i];
    const bool broker = !of_design && is_broker(*service.model);
    if (!(broker || has_replicas(*service.model, service.parameters.get())) ||
        !serves_clients(calm, i))
      continue;
    TestedStore store{
        of_design ? service.name + " of " + std::filesystem::path(design.name()).stem().string()
                  : given.name,
        service.name, of_design};
    store.base = root;
    store.min_keys = broker ? 1000 : min_keys;  // This loads all partitions evenly.
    find_sites(calm, service, store);
    TestedStore alone = place_clients(calm, i, store);
    if (alone.sites.size() < 2 || alone.site_of_workload.empty()) continue;
    alone.scenario = read_derived(alone.base, design.name(), registry);
    if (of_design && alone.base != store.base) {
      store.scenario = read_derived(store.base, design.name(), registry);
      store.by_itself = std::make_shared<TestedStore>(std::move(alone));
    } else {
      store = std::move(alone);
    }
    stores.push_back(std::move(store));
  }
  if (stores.empty()) {
    refuse(design.name(), fmt::format("its clients use no store with several nodes; brokers and "
                                      "caches do not count (give 2 or more \"nodes\" to one of {})",
                                      fmt::join(store_names(registry), ", ")));
  }
  return stores;
}

std::vector<TestedStore> reconfigured(const TestedStore& store, const Registry& registry) {
  const ServiceSettings& service = store.scenario.services[store.position()];
  const std::string kind(service.preset.empty() ? service.model->name() : service.preset);
  ClusterShape shape;
  if (store.spans_regions) shape.regions = store.scenario.topology.regions;
  Json all = configurations_of(kind, shape, registry);
  all[""] = Json::object();
  Json usual = store.base.at("services").at(store.service);
  for (const Json& settings : all) {
    for (const auto& each : settings.items()) usual.erase(each.key());
  }
  std::vector<TestedStore> others;
  for (const auto& [name, settings] : all.items()) {
    TestedStore other = store;
    other.name = name.empty() ? kind : fmt::format("{}:{}", kind, name);
    (other.base["services"][store.service] = usual).update(settings);
    // For example, a quorum of three does not fit two replicas.
    if (!try_to<BadInput>([&] { other.scenario = read_derived(other.base, other.name, registry); }))
      continue;
    if (!Json::diff(other.base, store.base).empty()) others.push_back(std::move(other));
  }
  return others;
}

bool is_derived(const std::string& pointer) {
  const auto steps = steps_of(pointer).value_or(std::vector<std::string>());
  if (steps.size() > 2 && steps[0] == "workloads")
    return steps[2] == "from" || std::ranges::contains(dropped_load_keys, steps[2]);
  return !steps.empty() &&
         (steps[0] == "duration" || std::ranges::contains(dropped_keys, steps[0]));
}

Scenario read_derived(const Json& scenario, const std::string& name, const Registry& registry) {
  try {
    return read_scenario(Document::parse(scenario.dump(), name), registry, ".");
  } catch (const BadInput& error) {
    const Problem& first = error.problems().front();
    refuse(name, fmt::format("with cap's own load and faults, {} is invalid: {}", first.pointer,
                             first.message));
  }
}

}  // namespace faultline::cap
