#include "sim/experiment/cap/store.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/core/same_word.hpp"
#include "sim/experiment/refuse.hpp"
#include "sim/scenario/json/standardized.hpp"
#include "sim/scenario/presets/presets.hpp"
#include "sim/scenario/reader/reader.hpp"
#include "sim/scenario/workload/workload.hpp"

namespace faultline::cap {
namespace {

bool is_store(const Model& model) {
  const auto defaults = model.make_parameters();
  return has_replicas(model, defaults.get()) &&
         (model.serves(defaults.get(), OperationKind::put) ||
          model.serves(defaults.get(), OperationKind::transaction));
}

std::string spelled_as(const std::string& word, const std::vector<std::string>& names,
                       const char* problem) {
  const auto found =
      std::ranges::find_if(names, [&](const auto& name) { return same_word(word, name); });
  if (found == names.end())
    refuse(word, fmt::format("{} (choose from {})", problem, fmt::join(names, ", ")));
  return *found;
}

/// Three, or as many in each region as the preset has replicas there.
std::size_t usual_nodes(const Preset* preset, std::size_t regions) {
  for (std::size_t i = 0; preset != nullptr && i < preset->defaults.size(); ++i) {
    const Json& value = preset->defaults[i].value;
    if (value.contains("per_region")) return regions * value["per_region"].get<std::size_t>();
  }
  return std::max<std::size_t>(regions, 3);
}

/// The settings that "NAME:cp" or "NAME:ALL" stand for, by what follows the colon.
Json configurations_of(const std::string& name, const ClusterShape& shape,
                       const Registry& registry) {
  const Preset* const preset = find_preset(name);
  Json found = variants_of(name, shape).empty() ? Json::object() : preset->cap_variants;
  const ParameterList& parameters =
      (*std::ranges::find(registry.models(), preset != nullptr ? preset->model : name,
                          &Model::name))
          ->parameters();
  if (preset == nullptr && parameters.find("on_partition") != nullptr &&
      parameters.find("else") != nullptr) {
    found["cp"] = {{"on_partition", "consistency"}, {"else", "consistency"}};
    found["ap"] = {{"on_partition", "availability"}, {"else", "latency"}};
  }
  if (const ParameterInfo* const quorum = parameters.find("read_quorum")) {
    for (const auto& level : quorum->choices)
      found.emplace(level.name, Json{{"read_quorum", level.name}, {"write_quorum", level.name}});
  }
  return found;
}

/// Not so a lock store or a shard map.
bool serves_clients(const Scenario& scenario, std::uint32_t position) {
  const auto is_internal_to = [&](const ServiceSettings& other) {
    return std::ranges::count(other.upstreams, position) > 0 &&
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

/// So that the scenario can be kept in another folder.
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

constexpr std::array dropped_keys{"faults",  "changes",     "expect", "sweep",      "guesses",
                                  "overlay", "resamples",   "scale",  "resilience", "interval",
                                  "warmup",  "description", "$schema"};
constexpr std::array dropped_load_keys{"start",    "stop", "max_operations", "most_operations",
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

/// One for each range of each shard. A cluster adapts to fewer by itself.
std::int64_t min_keys_of(const Scenario& scenario) {
  std::int64_t most = 1;
  for (const ServiceSettings& router : scenario.services) {
    if (router.model->parameters().find("ranges") == nullptr || !router.part_of.empty()) continue;
    const std::int64_t shards = router.upstreams.empty()
                                    ? std::ssize(router.hosts)
                                    : scenario.services[router.upstreams.front()].copies;
    const bool has_ranges = router.parameter("partitioner") == ParameterValue("range");
    most = std::max(most,
                    shards * (has_ranges ? std::get<std::int64_t>(router.parameter("ranges")) : 1));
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

void place_clients(const Scenario& scenario, std::uint32_t position, TestedStore& store) {
  Json placed = Json::object();
  for (std::size_t i = 0; i < scenario.workloads.size(); ++i) {
    const WorkloadSettings& workload = scenario.workloads[i];
    if (is_passive(workload) || !reaches(scenario.services, target_of(scenario, i), position))
      continue;
    for (std::size_t site = 0; site < (store.clients_at_sites ? store.sites.size() : 1); ++site) {
      Json& copy =
          placed[workload.name + (store.clients_at_sites ? "-" + store.sites[site].label : "")];
      copy = as_probe(store.base["workloads"][workload.name], store.min_keys);
      if (store.clients_at_sites) copy["from"] = store.sites[site].place;
      store.site_of_workload.push_back(site);
    }
  }
  store.base["workloads"] = placed;
}

}  // namespace

std::uint32_t TestedStore::position() const {
  return static_cast<std::uint32_t>(
      std::ranges::find(scenario.services, service, &ServiceSettings::name) -
      scenario.services.begin());
}

std::vector<std::string> store_names(const Registry& registry) {
  std::vector<std::string> models;
  for (const Model* model : registry.models()) {
    if (is_store(*model)) models.emplace_back(model->name());
  }
  std::vector<std::string> names;
  for (const Preset& preset : presets()) {
    if (std::ranges::count(models, preset.model) > 0) names.push_back(preset.name);
  }
  names.insert(names.end(), models.begin(), models.end());
  return names;
}

std::vector<std::string> variants_of(const std::string& name, const ClusterShape& shape) {
  std::vector<std::string> names;
  for (const Preset& preset : presets()) {
    const bool is_another_system = preset.across_regions && shape.regions.size() > 1;
    if (!same_word(name, preset.name) || is_another_system) continue;
    for (const auto& [variant, settings] : preset.cap_variants.items())
      names.push_back(preset.name + ":" + variant);
  }
  return names;
}

Document design_for(const std::string& name, const ClusterShape& shape, const Registry& registry) {
  const std::size_t colon = name.find(':');
  std::string title =
      spelled_as(name.substr(0, colon), store_names(registry),
                 "is no scenario file, and no store that cap knows; it tests no brokers");
  const Preset* const preset = find_preset(title);
  Json db = {{preset != nullptr ? "preset" : "model", title}};
  if (colon != std::string::npos) {
    const Json configurations = configurations_of(title, shape, registry);
    std::vector<std::string> known{title};
    for (const auto& each : configurations.items()) known.push_back(title + ":" + each.key());
    title = spelled_as(name, known, "is no known configuration");
    db.update(configurations.at(title.substr(title.find(':') + 1)));
  }
  // Without slow messages, all followers would be equally fresh.
  Json topology = {{"between_zones", {{"latency", "mixture(0.97: 1ms, 0.03: 10ms)"}}}};
  for (const std::string& region : shape.regions) topology["regions"][region] = {{"zones", 3}};
  if (shape.nodes || !shape.regions.empty()) {
    const bool is_cluster = preset != nullptr && preset->sharding.shards > 0;
    db[is_cluster ? "hosts" : "nodes"] =
        shape.nodes.value_or(usual_nodes(preset, shape.regions.size()));
  }
  Json clients = {{"target", "db"}, {"timeout", shape.regions.size() > 1 ? "2s" : "1s"}};
  for (const Model* model : registry.models()) {
    if (model->name() == title &&
        !model->serves(model->make_parameters().get(), OperationKind::put))
      clients["mix"] = {{"transaction", 1}};
  }
  if (preset != nullptr && preset->driver) clients["client"] = "driver";
  const Json design = {{"name", title},
                       {"topology", topology},
                       {"services", {{"db", db}}},
                       {"workloads", {{"clients", clients}}}};
  return Document::parse(design.dump(), title);
}

TestedStore store_in(const Json& written, const Scenario& scenario,
                     const ServiceSettings& service) {
  TestedStore store{scenario.name, service.name, true};
  store.base = written;
  store.scenario = scenario;
  find_sites(scenario, service, store);
  return store;
}

std::vector<TestedStore> stores_in(const Document& design, bool of_design, const Registry& registry,
                                   const std::string& folder) {
  const Scenario given = read_scenario(design, registry, folder);
  Json root = standardized(design, registry, folder).root();
  for (const char* key : dropped_keys) root.erase(key);
  make_paths_absolute(root, given);
  refuse_dates(design, given);
  const Scenario calm = read_derived(root, design.name(), registry);
  const std::int64_t min_keys = min_keys_of(calm);
  std::vector<TestedStore> stores;
  for (std::uint32_t i = 0; i < calm.services.size(); ++i) {
    const ServiceSettings& service = calm.services[i];
    if (!has_replicas(*service.model, service.parameters.get()) || !serves_clients(calm, i))
      continue;
    TestedStore store{
        of_design ? service.name + " of " + std::filesystem::path(design.name()).stem().string()
                  : given.name,
        service.name, of_design};
    store.base = root;
    store.min_keys = min_keys;
    find_sites(calm, service, store);
    place_clients(calm, i, store);
    if (store.sites.size() < 2 || store.site_of_workload.empty()) continue;
    store.scenario = read_derived(store.base, design.name(), registry);
    stores.push_back(std::move(store));
  }
  if (stores.empty()) {
    refuse(design.name(), fmt::format("its clients use no store with several nodes; brokers and "
                                      "caches do not count (give 2 or more \"nodes\" to one of {})",
                                      fmt::join(store_names(registry), ", ")));
  }
  return stores;
}

bool is_derived(const std::string& pointer) {
  const auto steps = steps_of(pointer).value_or(std::vector<std::string>());
  if (steps.size() > 2 && steps[0] == "workloads")
    return steps[2] == "from" || std::ranges::count(dropped_load_keys, steps[2]) > 0;
  return !steps.empty() &&
         (steps[0] == "duration" || std::ranges::count(dropped_keys, steps[0]) > 0);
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
