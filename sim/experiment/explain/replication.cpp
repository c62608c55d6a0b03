#include "sim/experiment/explain/replication.hpp"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "sim/experiment/explain/cures.hpp"
#include "sim/experiment/explain/scaling.hpp"
#include "sim/scenario/json/document.hpp"
#include "sim/scenario/schema/parameter_roles.hpp"
#include "sim/summary/look_up.hpp"

namespace faultline::explain {
namespace {

/// Spare nodes that a change may add later do not count.
std::size_t first_members(const ServiceSettings& service) {
  return service.copies * service.members_each();
}

constexpr const char* new_site = "third-site";

/// All hosts of a service on two sites, except the last one of the larger site.
Json hosts_that_stay(const ServiceSettings& service, const Scenario& scenario) {
  const auto host = [&](HostId id) -> const Host& { return scenario.topology.hosts[index_of(id)]; };
  const bool by_region = count_regions(service, scenario) == 2;
  const auto site = [&](HostId id) { return by_region ? host(id).region : host(id).zone; };
  Json names = Json::array();
  std::size_t moved = 0;
  for (const HostId id : service.hosts) {
    if (2 * std::ranges::count(service.hosts, site(id), site) > std::ssize(service.hosts))
      moved = names.size();
    names.push_back(host(id).name);
  }
  names.erase(moved);
  return names;
}

/// A region of one host, as far from the others as the first two are from each other. Clients and
/// other services stay where they are. With an even number of members one is added, and with an odd
/// number one moves.
Intervention at_new_site(const ServiceSettings& service, const Scenario& scenario,
                         const Json& file) {
  const Json& as_run = scenario.as_run;
  Json links = file["topology"].value("links", Json::array());
  const Json& known = member_at(as_run, {"topology", "links"});
  const Json latency = (known.empty() ? as_run["topology"]["between_zones"] : known[0])["latency"];
  for (const std::string& region : scenario.topology.regions) {
    links.push_back({{"between", Json::array({region, new_site})}, {"latency", latency}});
  }
  const bool moves = first_members(service) % 2 == 1;
  Intervention change{
      fmt::format("a member of {} {} a third site", service.name, moves ? "moved to" : "at")};
  change.risk = "needs a third site, for which commits may wait";
  change.cure = new_site;
  const bool makes_hosts = scenario.topology.hosts[index_of(service.hosts[0])].dedicated;
  change.assignments = {
      {pointer_to("/topology/regions", new_site), makes_hosts ? Json{{"zones", 1}} : Json(1)},
      {"/topology/links", links}};
  for (const auto& [group, key] : {std::pair("workloads", "from"), std::pair("services", "on")}) {
    for (const auto& [name, own] : as_run[group].items()) {
      Json places = member_at(own, {key});
      const bool grows = &own == &as_run["services"][service.name];
      if (places.is_null() || (!grows && !member_at(file, {group, name, key}).is_null())) continue;
      if (grows && places.is_string()) places = Json::array({places});
      if (grows && moves && !makes_hosts) places = hosts_that_stay(service, scenario);
      if (grows) places.push_back(new_site);
      change.assignments.push_back(
          {pointer_to(std::string("/") + group, name) + "/" + key, places});
    }
  }
  change.assignments.push_back(
      {pointer_to("/services", service.name) + "/nodes", first_members(service) | 1U});
  return change;
}

void reset_clocks(const Json& json, const std::string& pointer, Intervention& change) {
  if (!json.is_object()) return;
  for (const auto& [key, member] : json.items()) {
    if (key == "clock") change.assignments.push_back({pointer_to(pointer, key), Json::object()});
    reset_clocks(member, pointer_to(pointer, key), change);
  }
}

}  // namespace

std::vector<Intervention> more_voters(const ServiceSettings& service, const Scenario& scenario,
                                      const Json& file) {
  if (service.copies > 1 || !is_adjustable(service, "nodes")) return {};
  std::vector<Intervention> changes;
  std::set<std::uint32_t> zones;
  for (const HostId host : service.hosts) {
    zones.insert(scenario.topology.hosts[index_of(host)].zone);
  }
  if ((count_regions(service, scenario) == 2 || zones.size() == 2) &&
      member_at(file, {"topology", "regions"}).is_object()) {
    changes.push_back(at_new_site(service, scenario, file));
    const auto* witnesses = find_role(service.model->parameters(), ParameterInfo::Role::witnesses);
    if (witnesses != nullptr && first_members(service) % 2 == 0) {
      Intervention witness = changes.front();
      witness.subject = fmt::format("a witness of {} at a third site", service.name);
      witness.cure = witness.subject;
      witness.risk = "needs a third site, and adds no copy of the data";
      witness.assignments.push_back(
          {pointer_to("/services", service.name) + "/" + witnesses->name, new_site});
      changes.push_back(std::move(witness));
    }
  }
  const std::size_t next_odd = (first_members(service) + 1) | 1U;
  changes.push_back(resized(service, next_odd, scenario, file));
  changes.back().cure = changes.back().subject;
  changes.back().risk = declared_price(service.model->name(), "nodes");
  return changes;
}

Intervention corrected_clocks(const Json& file) {
  Intervention change{"corrected clocks"};
  change.cure = change.subject;
  change.risk = "needs NTP on every host, and writes within the remaining skew can still be lost";
  reset_clocks(member_at(file, {"topology"}), "/topology", change);
  Json::array_t faults = file.value("faults", Json::array());
  if (std::erase_if(faults, [](const Json& each) { return each.contains("clock"); }) > 0) {
    change.assignments.push_back({"/faults", faults});
  }
  return change;
}

}  // namespace faultline::explain
