#include "sim/run/metrics/sides.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <map>
#include <optional>
#include <set>

#include "sim/run/metrics/tally.hpp"
#include "sim/run/run.hpp"
#include "sim/run/wording.hpp"
#include "sim/scenario/schema/metric_names.hpp"
#include "sim/scenario/workload/sessions.hpp"

namespace faultline {
namespace {

/// By site: whether its requests of some kind went unserved for over a second, while others of its
/// region were served. Nothing if the site of a session is unknown, as a plug-in's may be.
[[gnu::flatten, gnu::noinline]] std::optional<std::vector<bool>> sites_unserved_alone(
    const Run& run, std::uint16_t workload) {
  constexpr Duration max_wait = std::chrono::seconds(1);
  constexpr std::size_t min_requests = 20;    // in a row: fewer may all be for a shard that is down
  constexpr Duration max_gap = max_wait / 4;  // between served requests: more is no time served
  struct Served {
    Time latest{};
    Duration time{0};
    std::size_t served = 0, failed = 0;
  };
  struct Streak {
    Served before;  ///< These are the counts of its region.
    std::size_t requests = 0;
  };
  const std::size_t kinds = known_operation_kinds();
  std::vector<bool> alone(run.scenario().client_hosts.size());
  std::vector<Streak> streaks(alone.size() * kinds);
  std::vector<Served> by_region(run.history().regions.size() * kinds);
  for (const Operation& operation : run.history().operations) {
    if (operation.workload != workload) continue;
    const std::uint32_t site = run.sessions().site_of(operation.session);
    if (site == SessionNumbers::no_site) return std::nullopt;
    if (operation.part) continue;
    const auto kind = static_cast<std::size_t>(operation.kind);
    Streak& streak = streaks[site * kinds + kind];
    Served& region = by_region[operation.region * kinds + kind];
    if (is_served(operation, max_wait)) {
      region.time += std::clamp(operation.intended - region.latest, Duration::zero(), max_gap);
      region.latest = std::max(region.latest, operation.intended);
      ++region.served;
      streak.requests = 0;
      continue;
    }
    if (streak.requests++ == 0) streak.before = region;
    // Where a region has lost its home shard, all its zones are served now and then.
    const std::size_t others_failed = ++region.failed - streak.before.failed - streak.requests;
    const std::size_t others_served = region.served - streak.before.served;
    if (streak.requests < min_requests || region.time - streak.before.time <= max_wait ||
        3 * others_served < others_failed)
      continue;
    // Where most requests fail everywhere, some zone has a long streak by chance.
    const double failing =
        static_cast<double>(others_failed) / static_cast<double>(others_failed + others_served);
    if (std::pow(failing, static_cast<double>(streak.requests)) < 1e-5) alone[site] = true;
  }
  return alone;
}

/// The hosts of the replicas behind a workload, one for each node.
std::vector<HostId> replica_hosts_behind(const Scenario& scenario, std::uint16_t workload) {
  std::vector<HostId> hosts;
  for (std::uint32_t i = 0; i < scenario.services.size(); ++i) {
    const ServiceSettings& service = scenario.services[i];
    if (has_replicas(*service.model, service.parameters.get()) &&
        reaches(scenario.services, target_of(scenario, workload), i)) {
      hosts.insert(hosts.end(), service.hosts.begin(), service.hosts.end());
    }
  }
  return hosts;
}

/// The number of groups for a host that is in none, and so reaches all.
std::size_t partition_group_of(const PartitionFault& partition, HostId host) {
  const auto has_it = [&](const auto& group) { return std::ranges::contains(group, host); };
  return static_cast<std::size_t>(std::ranges::find_if(partition.groups, has_it) -
                                  partition.groups.begin());
}

/// "the majority" or "the minority" of the replicas; empty if the host's group is neither.
std::string name_by_size(const PartitionFault& partition, HostId host,
                         const std::vector<HostId>& replicas) {
  std::vector<std::size_t> sizes(partition.groups.size() + 1);
  for (const HostId replica : replicas) ++sizes[partition_group_of(partition, replica)];
  const std::size_t own = sizes[partition_group_of(partition, host)];
  if (own == 0 || sizes.back() > 0 || 2 * std::ranges::max(sizes) <= replicas.size()) return "";
  return 2 * own > replicas.size() ? "the majority" : "the minority";
}

/// "us-east-1/a and us-east-1/b"
std::string zones_in_words(const Scenario& scenario, const std::vector<std::uint32_t>& sites) {
  const Topology& topology = scenario.topology;
  std::vector<std::string> zones;
  zones.reserve(sites.size());
  for (const std::uint32_t site : sites)
    zones.push_back(
        topology.zones[topology.hosts[index_of(scenario.client_hosts[site])].zone].name);
  return wording::listed(zones, zones.size());
}

/// The sites of each side, in ascending order.
using SitesBySide = std::vector<std::vector<std::uint32_t>>;

SitesBySide group_sites(const Run& run, const std::set<std::uint32_t>& sites,
                        const std::vector<bool>& alone) {
  std::map<std::vector<std::size_t>, std::vector<std::uint32_t>> by_groups;
  for (const std::uint32_t site : sites) {
    std::vector<std::size_t> groups;
    for (const auto& [span, partition] : run.injector().partitions()) {
      groups.push_back(partition_group_of(partition, run.scenario().client_hosts[site]));
    }
    by_groups[groups].push_back(site);
  }
  SitesBySide sides;
  for (auto& [groups, members] : by_groups) {
    // A side that is cut off as a whole stays one.
    const auto is_alone = [&](std::uint32_t site) { return alone[site]; };
    if (groups.empty() || !std::ranges::all_of(members, is_alone)) {
      for (const std::uint32_t site : members) {
        if (alone[site]) sides.push_back({site});
      }
      std::erase_if(members, is_alone);
    }
    if (!members.empty()) sides.push_back(members);
  }
  return sides;
}

bool splits_a_region(const Scenario& scenario, const SitesBySide& sides) {
  std::map<std::uint32_t, std::size_t> side_by_region;
  for (std::size_t side = 0; side < sides.size(); ++side) {
    for (const std::uint32_t site : sides[side]) {
      const Host& host = scenario.topology.hosts[index_of(scenario.client_hosts[site])];
      if (side_by_region.emplace(host.region, side).first->second != side) return true;
    }
  }
  return false;
}

/// By size if that holds in every partition and fits no other side, and else by zones.
std::vector<std::string> names_of_sides(const Run& run, std::uint16_t workload,
                                        const SitesBySide& sides) {
  const Scenario& scenario = run.scenario();
  const std::vector<HostId> replicas = replica_hosts_behind(scenario, workload);
  std::vector<std::string> by_size;
  for (const auto& sites : sides) {
    std::set<std::string> found;
    for (const auto& [span, partition] : run.injector().partitions()) {
      found.insert(name_by_size(partition, scenario.client_hosts[sites.front()], replicas));
    }
    by_size.push_back(found.size() == 1 ? *found.begin() : "");
  }
  std::vector<std::string> names;
  for (std::size_t side = 0; side < sides.size(); ++side) {
    const bool fits = !by_size[side].empty() && std::ranges::count(by_size, by_size[side]) == 1;
    names.push_back(fits ? by_size[side] : zones_in_words(scenario, sides[side]));
  }
  return names;
}

std::set<std::uint32_t> sites_of(const Run& run, std::uint16_t workload) {
  const WorkloadSettings& settings = run.scenario().workloads[workload];
  const auto sites = deal_sessions(std::max(settings.sessions, 1U), settings.from);
  return {sites.begin(), sites.end()};
}

Sides numbered_sides(const Run& run, std::uint16_t workload, const SitesBySide& groups) {
  if (groups.size() > std::numeric_limits<std::uint8_t>::max()) return {};
  std::vector<std::uint8_t> by_site(run.scenario().client_hosts.size());
  for (std::size_t side = 0; side < groups.size(); ++side) {
    for (const std::uint32_t site : groups[side]) by_site[site] = static_cast<std::uint8_t>(side);
  }
  Sides sides{names_of_sides(run, workload, groups), {}};
  for (const std::uint32_t site : run.sessions().sites) {
    sides.by_session.push_back(site == SessionNumbers::no_site ? 0 : by_site[site]);
  }
  return sides;
}

}  // namespace

Sides sides_of(const Run& run, std::uint16_t workload) {
  const std::set<std::uint32_t> sites = sites_of(run, workload);
  SitesBySide each_alone;
  for (const std::uint32_t site : sites) each_alone.push_back({site});
  if (run.spans().empty() || !splits_a_region(run.scenario(), each_alone)) return {};
  const auto alone = sites_unserved_alone(run, workload);
  if (!alone) return {};
  const SitesBySide groups = group_sites(run, sites, *alone);
  if (!splits_a_region(run.scenario(), groups)) return {};
  return numbered_sides(run, workload, groups);
}

Sides sides_of_partitions(const Run& run, std::uint16_t workload) {
  const std::vector<bool> alone(run.scenario().client_hosts.size());
  return numbered_sides(run, workload, group_sites(run, sites_of(run, workload), alone));
}

}  // namespace faultline
