#include "sim/scenario/topology/client_sites.hpp"

#include <algorithm>
#include <map>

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

std::optional<std::uint32_t> site_named(Reading& reading, WorkloadSettings& settings,
                                        const std::string& name, const std::string& pointer) {
  if (name.find('/') == std::string::npos) return reading.region(name, pointer);
  const std::vector<Zone>& zones = reading.scenario.topology.zones;
  std::vector<std::string> known;
  for (std::uint32_t zone = 0; zone < zones.size(); ++zone) {
    if (zones[zone].name == name) {
      const std::uint32_t site = site_in_zone(reading.scenario, zone);
      settings.zones[site] = {name, zones[zone].region};
      return site;
    }
    known.push_back(zones[zone].name);
  }
  if (!reading.hosts_in_doubt(name)) {
    reading.note_spelling(pointer, name, known);
    reading.problem(pointer, fmt::format("unknown region or zone \"{}\" ({})", name,
                                         reading.hint(name, known)));
  }
  return std::nullopt;
}

void add_share(Reading& reading, WorkloadSettings& settings, const std::string& name,
               const std::string& pointer, double share) {
  const auto site = site_named(reading, settings, name, pointer);
  if (!site || share == 0) return;
  const auto is_there = [&](const auto& other) { return other.first == *site; };
  if (std::none_of(settings.from.begin(), settings.from.end(), is_there)) {
    settings.from.emplace_back(*site, share);
  } else if (settings.zones.contains(*site)) {
    reading.problem(
        pointer,
        fmt::format("\"{}\" is listed twice (a region's clients are in its first zone)", name));
  } else {
    reading.problem(pointer, fmt::format("\"{}\" is listed twice", name));
  }
}

void read_client_shares(Reading& reading, WorkloadSettings& settings, const Located& at) {
  bool any = false;
  for (const auto& [name, share] : at.value->items()) {
    const std::string pointer = pointer_to(at.pointer, name);
    const auto amount = reading.number({&share, pointer}, Unit::fraction, 0, 1e9);
    any |= !amount || *amount > 0;
    add_share(reading, settings, name, pointer, amount.value_or(0));
  }
  if (!any) reading.problem(at.pointer, "no region has a share above zero");
}

/// By region: all its zones if a service spans several of them, and otherwise none. Zones that
/// each hold a service of their own are tiers, and not availability zones.
std::vector<std::vector<std::uint32_t>> zones_for_clients(const Scenario& scenario) {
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
  std::vector<std::vector<std::uint32_t>> zones(spanned.size());
  for (std::uint32_t zone = 0; zone < topology.zones.size(); ++zone) {
    const std::uint32_t region = topology.zones[zone].region;
    if (spanned[region]) zones[region].push_back(zone);
  }
  return zones;
}

/// Gives each region an equal share, which its zones divide. Returns that as a value of "from".
Json place_everywhere(Scenario& scenario, WorkloadSettings& settings) {
  const auto zones = zones_for_clients(scenario);
  std::size_t max_zones = 1;
  for (const auto& each : zones) max_zones = std::max(max_zones, each.size());
  Json names = Json::array();
  Json shares;
  // All first zones come first, so that a few sessions are still in different regions.
  for (std::size_t i = 0; i < max_zones; ++i) {
    for (std::uint32_t region = 0; region < zones.size(); ++region) {
      const std::size_t places = std::max<std::size_t>(zones[region].size(), 1);
      if (i >= places) continue;
      std::string name = scenario.topology.regions[region];
      std::uint32_t site = region;
      if (places > 1) {
        name = scenario.topology.zones[zones[region][i]].name;
        site = site_in_zone(scenario, zones[region][i]);
        settings.zones[site] = {name, region};
      }
      const double share = static_cast<double>(max_zones) / static_cast<double>(places);
      settings.from.emplace_back(site, share);
      names.push_back(name);
      shares[name] = share;
    }
  }
  return names.size() == max_zones * zones.size() ? names : shares;
}

}  // namespace

void read_client_sites(Reading& reading, ObjectReader& workload, WorkloadSettings& settings) {
  const auto at = workload.take("from");
  if (!at) {
    reading.fill(workload.at("from"), place_everywhere(reading.scenario, settings));
  } else if (at->value->is_object()) {
    read_client_shares(reading, settings, *at);
  } else {
    for (const auto& [name, pointer] : reading.texts(*at, "a region")) {
      add_share(reading, settings, name, pointer, 1);
    }
  }
  double total = 0;
  for (const auto& [site, share] : settings.from) total += share;
  for (auto& [site, share] : settings.from) share /= total;
}

}  // namespace faultline
