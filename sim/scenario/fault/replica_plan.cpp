#include "sim/scenario/fault/replica_plan.hpp"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

namespace faultline {

ReplicaPlan::ReplicaPlan(const Service& service, std::vector<std::uint32_t> leaders)
    : service_(service), members_(service.copies()), leaders_(std::move(leaders)) {
  for (std::uint32_t group = 0; group < service.copies(); ++group) {
    for (std::uint32_t number = 0; number < service.view().nodes.size(); ++number) {
      const MemberState state = service.view(group).roster[number];
      if (state == MemberState::joining || state == MemberState::member)
        members_[group].insert(number);
    }
  }
}

std::map<HostId, std::size_t> ReplicaPlan::replicas_by_host() const {
  std::map<HostId, std::size_t> replicas;
  for (std::uint32_t group = 0; group < members_.size(); ++group) {
    for (const std::uint32_t number : members_[group]) ++replicas[host(group, number)];
  }
  return replicas;
}

std::set<HostId> ReplicaPlan::hosts() const {
  std::set<HostId> used;
  for (const auto& [each, replicas] : replicas_by_host()) used.insert(each);
  return used;
}

std::pair<HostId, double> ReplicaPlan::lone_host() const {
  const auto replicas = replicas_by_host();
  const auto [least, most] =
      std::ranges::minmax_element(replicas, {}, [](const auto& each) { return each.second; });
  if (!service_.settings().shares_hosts || 2 * most->second < 3 * least->second + 2) return {};
  return {most->first, static_cast<double>(most->second) / static_cast<double>(members_.size())};
}

ReplicaPlan::Crowding ReplicaPlan::crowding(std::uint32_t group,
                                            const std::set<std::uint32_t>& others,
                                            std::uint32_t number) const {
  const ServiceView& view = service_.view(group);
  Crowding found;
  for (const std::uint32_t other : others) {
    found.first += other != number && view.regions[other] == view.regions[number] ? 1 : 0;
    found.second += other != number && view.zones[other] == view.zones[number] ? 1 : 0;
  }
  return found;
}

/// Nodes that are down leave first, and then those on the last hosts. A new node goes to the region
/// and the zone that have the fewest, on a host that is up.
template <class IsAllowed>
void ReplicaPlan::resize(std::uint32_t group, std::set<std::uint32_t>& members, std::size_t size,
                         bool replaces, IsAllowed is_allowed) const {
  const auto is_down = [&](std::uint32_t each) { return service_.has_crashed(node(group, each)); };
  // Without a spare host that is up, such a node is chosen again below.
  if (replaces) std::erase_if(members, is_down);
  while (members.size() > size) {
    members.erase(std::ranges::max(members, {}, [&](std::uint32_t each) {
      return std::pair(is_down(each), host(group, each));
    }));
  }
  std::vector<std::uint32_t> free;
  for (std::uint32_t number = 0; number < service_.view().nodes.size(); ++number) {
    if (!members.contains(number) && is_allowed(host(group, number))) free.push_back(number);
  }
  while (members.size() < size && !free.empty()) {
    const auto best = std::ranges::min_element(free, {}, [&](std::uint32_t each) {
      return std::tuple(is_down(each), crowding(group, members, each),
                        !service_.view(group).roster.is_member(each), host(group, each));
    });
    members.insert(*best);
    free.erase(best);
  }
}

void ReplicaPlan::set_replicas(std::size_t replicas) {
  const std::set<HostId> used = hosts();
  for (std::uint32_t group = 0; group < members_.size(); ++group) {
    resize(group, members_[group], replicas, members_[group].size() == replicas,
           [&](HostId each) { return !service_.settings().shares_hosts || used.contains(each); });
  }
}

void ReplicaPlan::set_hosts(std::size_t count) {
  // Every group has a node on every host, so those of the first group stand for the hosts.
  const std::set<HostId> before = hosts();
  std::set<std::uint32_t> chosen;
  for (std::uint32_t number = 0; number < service_.view().nodes.size(); ++number) {
    if (before.contains(host(0, number))) chosen.insert(number);
  }
  resize(0, chosen, count, chosen.size() == count, [](HostId) { return true; });
  std::set<HostId> after;
  for (const std::uint32_t number : chosen) after.insert(host(0, number));
  for (std::uint32_t group = 0; group < members_.size(); ++group) {
    const std::size_t replicas = members_[group].size();
    std::erase_if(members_[group],
                  [&](std::uint32_t each) { return !after.contains(host(group, each)); });
    resize(group, members_[group], replicas, false,
           [&](HostId each) { return after.contains(each); });
  }
  balance_replicas(after);
  balance_leaders();
}

/// Moves replicas to emptier hosts, as long as no group gets more of them in one region or zone.
void ReplicaPlan::balance_replicas(const std::set<HostId>& hosts) {
  std::map<HostId, std::size_t> replicas = replicas_by_host();
  const auto move = [&](std::uint32_t group, std::uint32_t from) {
    std::set<std::uint32_t> others = members_[group];
    others.erase(from);
    const std::vector<std::uint32_t>& regions = service_.view(group).regions;
    std::uint32_t best = from;
    for (std::uint32_t to = 0; to < regions.size(); ++to) {
      const bool fits = hosts.contains(host(group, to)) && !others.contains(to) &&
                        !service_.has_crashed(node(group, to)) &&
                        crowding(group, others, to) <= crowding(group, others, from) &&
                        (from != leaders_[group] || regions[to] == regions[from]);
      if (fits && replicas[host(group, to)] < replicas[host(group, best)]) best = to;
    }
    if (replicas[host(group, best)] + 1 >= replicas[host(group, from)]) return false;
    --replicas[host(group, from)];
    ++replicas[host(group, best)];
    others.insert(best);
    members_[group] = std::move(others);
    return true;
  };
  for (bool has_moved = true; std::exchange(has_moved, false);) {
    for (std::uint32_t group = 0; group < members_.size(); ++group) {
      for (const std::uint32_t from : std::set(members_[group])) has_moved |= move(group, from);
    }
  }
}

/// A leader stays in its region, and in its zone if all leaders share that zone.
void ReplicaPlan::balance_leaders() {
  const std::vector<std::uint32_t> first = leaders_;
  std::set<std::uint32_t> zones;
  std::map<HostId, std::size_t> led;
  for (std::uint32_t group = 0; group < members_.size(); ++group) {
    zones.insert(service_.view(group).zones[first[group]]);
    ++led[host(group, first[group])];
  }
  for (bool has_moved = true; std::exchange(has_moved, false);) {
    for (std::uint32_t group = 0; group < members_.size(); ++group) {
      const ServiceView& view = service_.view(group);
      const std::vector<std::uint32_t>& places = zones.size() == 1 ? view.zones : view.regions;
      std::uint32_t& leader = leaders_[group];
      --led[host(group, leader)];
      const std::uint32_t best = std::ranges::min(members_[group], {}, [&](std::uint32_t each) {
        return std::tuple(service_.has_crashed(node(group, each)),
                          places[each] != places[first[group]], led[host(group, each)],
                          each != leader);
      });
      ++led[host(group, best)];
      has_moved |= std::exchange(leader, best) != best;
    }
  }
}

}  // namespace faultline
