#include "sim/scenario/topology/client_sites.hpp"

#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>

#include "sim/engine/platform_file.hpp"

namespace faultline {
namespace {

/// The position among the hosts of clients of the one in `zone`, which is added if need be.
std::uint32_t site_in_zone(Scenario& scenario, std::uint32_t zone) {
  Topology& topology = scenario.topology;
  std::vector<HostId>& sites = scenario.client_hosts;
  for (std::uint32_t site = 0; site < sites.size(); ++site) {
    if (topology.hosts[index_of(sites[site])].zone == zone) return site;
  }
  Host host = topology.hosts[index_of(sites[topology.zones[zone].region])];
  host.name = std::string(clients_prefix) + topology.zones[zone].name;
  host.zone = zone;
  sites.push_back(static_cast<HostId>(topology.hosts.size()));
  topology.hosts.push_back(std::move(host));
  return static_cast<std::uint32_t>(sites.size() - 1);
}

/// A region or a zone with clients. Its zones divide its share equally.
struct ClientPlace {
  std::vector<std::uint32_t> zones;
  double share = 1;
};

/// Returns no zones if the name has a problem.
std::vector<std::uint32_t> zones_named(Reading& reading, const std::string& name,
                                       const std::string& pointer) {
  const Topology& topology = reading.scenario.topology;
  if (!name.contains('/')) {
    const auto region = reading.region(name, pointer);
    return region ? topology.zones_of(topology.regions[*region]) : std::vector<std::uint32_t>();
  }
  std::vector<std::string> known;
  for (std::uint32_t zone = 0; zone < topology.zones.size(); ++zone) {
    if (topology.zones[zone].name == name) return {zone};
    known.push_back(topology.zones[zone].name);
  }
  if (!reading.hosts_in_doubt(name)) {
    reading.note_spelling(pointer, name, known);
    reading.problem(pointer, fmt::format("unknown region or zone \"{}\" ({})", name,
                                         reading.hint(name, known)));
  }
  return {};
}

std::vector<ClientPlace> read_client_places(Reading& reading, const Located& at) {
  std::vector<ClientPlace> places;
  if (!at.value->is_object()) {
    std::set<std::string> seen;
    for (const auto& [name, pointer] : reading.texts(at, "a region")) {
      places.push_back({zones_named(reading, name, pointer)});
      if (!seen.insert(name).second)
        reading.problem(pointer, fmt::format("\"{}\" is listed twice", name));
    }
    return places;
  }
  bool any = false;
  for (const auto& [name, share] : at.value->items()) {
    const std::string pointer = pointer_to(at.pointer, name);
    const auto amount = reading.number({&share, pointer}, Unit::fraction, 0, 1e9);
    any |= !amount || *amount > 0;
    places.push_back({zones_named(reading, name, pointer), amount.value_or(0)});
  }
  if (!any) reading.problem(at.pointer, "no region has a share above zero");
  return places;
}

/// Each region has clients in all its zones if a service spans several of them, and otherwise in
/// the first. Zones that each hold a service of their own are tiers, and not availability zones.
std::vector<ClientPlace> default_client_places(const Scenario& scenario) {
  const Topology& topology = scenario.topology;
  std::vector<bool> spanned(topology.regions.size());
  for (const ServiceSettings& service : scenario.services) {
    std::map<std::uint32_t, std::uint32_t> first_zones;
    for (const HostId id : service.hosts) {
      const Host& host = topology.hosts[index_of(id)];
      if (first_zones.emplace(host.region, host.zone).first->second != host.zone)
        spanned[host.region] = true;
    }
  }
  std::vector<ClientPlace> places;
  for (std::uint32_t region = 0; region < spanned.size(); ++region) {
    places.push_back({topology.zones_of(topology.regions[region])});
    if (!spanned[region]) places.back().zones.resize(1);
  }
  return places;
}

/// Gives each zone of the places its share. Returns these shares as a value of "from".
Json place_clients(Scenario& scenario, WorkloadSettings& settings,
                   const std::vector<ClientPlace>& places) {
  std::size_t max_zones = 1;
  for (const ClientPlace& each : places) max_zones = std::max(max_zones, each.zones.size());
  Json names = Json::array();
  Json shares;
  // All first zones come first, so that a few sessions are still in different regions.
  for (std::size_t i = 0; i < max_zones; ++i) {
    for (const auto& [zones, weight] : places) {
      if (i >= zones.size() || weight == 0) continue;
      const Zone& zone = scenario.topology.zones[zones[i]];
      const std::uint32_t site = site_in_zone(scenario, zones[i]);
      const bool is_whole_region =
          scenario.topology.zones_of(scenario.topology.regions[zone.region]).size() == 1;
      const std::string name = is_whole_region ? scenario.topology.regions[zone.region] : zone.name;
      if (!is_whole_region) settings.zones[site] = {name, zone.region};
      // A zone may be named both by itself and as a part of its region.
      auto own =
          std::ranges::find(settings.from, site, [](const auto& each) { return each.first; });
      if (own == settings.from.end()) own = settings.from.emplace(own, site, 0);
      own->second += weight * static_cast<double>(max_zones) / static_cast<double>(zones.size());
      names.push_back(name);
      shares[name] = own->second;
    }
  }
  return names.size() == max_zones * places.size() ? names : shares;
}

}  // namespace

void read_client_sites(Reading& reading, ObjectReader& workload, WorkloadSettings& settings) {
  const auto at = workload.take("from");
  const auto places =
      at ? read_client_places(reading, *at) : default_client_places(reading.scenario);
  const Json placed = place_clients(reading.scenario, settings, places);
  if (!at) reading.fill(workload.at("from"), placed);
  double total = 0;
  for (const auto& [site, share] : settings.from) total += share;
  for (auto& [site, share] : settings.from) share /= total;
}

}  // namespace faultline
