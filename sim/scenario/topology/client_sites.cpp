#include "sim/scenario/topology/client_sites.hpp"

#include <algorithm>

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

}  // namespace

void read_client_sites(Reading& reading, ObjectReader& workload, WorkloadSettings& settings) {
  const auto at = workload.take("from");
  if (!at) {
    const auto& regions = reading.scenario.topology.regions;
    for (std::uint32_t i = 0; i < regions.size(); ++i) settings.from.emplace_back(i, 1.0);
    reading.fill(workload.at("from"), regions);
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
