#include "sim/scenario/cluster/replica_placement.hpp"

#include <algorithm>
#include <map>
#include <numeric>
#include <optional>
#include <set>
#include <tuple>
#include <utility>

#include "sim/core/random.hpp"

namespace faultline {
namespace {

class HostLoads {
 public:
  HostLoads(const Topology& topology, std::span<const HostId> hosts)
      : topology_(topology), hosts_(hosts), replicas_(hosts.size()) {}

  /// With `are_full`, the hosts so far get no further leader.
  void grow_to(std::size_t hosts, bool are_full) {
    if (are_full) by_leaders_.clear();
    for (std::size_t i = std::exchange(usable_, hosts); i < hosts; ++i) {
      by_zone_[host(i).zone].insert(entry(i));
      by_leaders_.emplace(0, i);
    }
  }

  /// Returns its host.
  std::size_t add_leader() {
    const auto [leaders, position] = *by_leaders_.begin();
    by_leaders_.erase(by_leaders_.begin());
    by_leaders_.emplace(leaders + 1, position);
    add_replica(position);
    return position;
  }

  void add_replica(std::size_t position) {
    std::set<Entry>& zone = by_zone_[host(position).zone];
    zone.erase(entry(position));
    ++replicas_[position];
    zone.insert(entry(position));
  }

  std::size_t best_for(const std::vector<std::size_t>& group, bool regions_in_order,
                       std::size_t at_home) const {
    const auto sharing = [&](std::size_t candidate, std::uint32_t Host::*place) {
      return std::ranges::count(group, host(candidate).*place,
                                [&](std::size_t each) { return host(each).*place; });
    };
    const auto rank = [&](std::size_t candidate) {
      const std::uint32_t zones_ahead =  // wraps around
          host(candidate).zone - (group.empty() ? 0 : host(group.back()).zone);
      const bool is_misplaced =
          at_home > 0 &&
          (host(candidate).region == host(group.front()).region) != (group.size() < at_home);
      return std::tuple(is_misplaced, sharing(candidate, &Host::region),
                        regions_in_order ? host(candidate).region : 0,
                        sharing(candidate, &Host::zone), replicas_[candidate], zones_ahead);
    };
    std::vector<std::size_t> candidates;
    for (const auto& [zone, entries] : by_zone_) {
      const auto free = std::ranges::find_if(
          entries, [&](const Entry& each) { return !std::ranges::contains(group, each.position); });
      if (free != entries.end()) candidates.push_back(free->position);
    }
    return std::ranges::min(candidates, {}, rank);
  }

 private:
  struct Entry {
    std::size_t replicas;
    std::uint64_t tie_breaker;  ///< so that the same hosts do not always form a group
    std::size_t position;
    auto operator<=>(const Entry&) const = default;
  };
  Entry entry(std::size_t position) const {
    return {replicas_[position],
            scatter(replicas_[position] * std::uint64_t{hosts_.size()} + position), position};
  }
  const Host& host(std::size_t position) const {
    return topology_.hosts[index_of(hosts_[position])];
  }

  const Topology& topology_;
  std::span<const HostId> hosts_;
  std::size_t usable_ = 0;
  std::vector<std::size_t> replicas_;
  std::map<std::uint32_t, std::set<Entry>> by_zone_;
  std::set<std::pair<std::size_t, std::size_t>> by_leaders_;  ///< their number, and the host
};

}  // namespace

std::vector<HostId> place_replicas(const Topology& topology, std::span<const HostId> hosts,
                                   const ClusterSizes& sizes, std::size_t replicas,
                                   bool has_leaders, std::size_t at_home) {
  HostLoads loads(topology, hosts);
  std::vector<HostId> placed;
  for (const auto& [usable, shards] : sizes) {
    loads.grow_to(usable, usable == shards * replicas);
    std::vector<std::vector<std::size_t>> groups(shards - placed.size() / replicas);
    for (auto& group : groups) {
      if (has_leaders) group.push_back(loads.add_leader());
    }
    for (const std::size_t size : {at_home, replicas}) {
      for (auto& group : groups) {
        while (group.size() < size) {
          group.push_back(loads.best_for(group, !has_leaders, at_home));
          loads.add_replica(group.back());
        }
      }
    }
    for (const auto& group : groups) {
      for (const std::size_t position : group) placed.push_back(hosts[position]);
    }
  }
  return placed;
}

std::vector<HostId> place_one_per_host(std::vector<HostId> hosts, std::size_t replicas,
                                       std::size_t zones) {
  // After zones / common shards, a shard begins in the same zone again.
  const std::size_t common = std::gcd(replicas, zones);
  for (std::size_t shard = 0; shard < hosts.size() / replicas; ++shard) {
    std::swap(hosts[shard * replicas], hosts[shard * replicas + shard * common / zones % common]);
  }
  return hosts;
}

}  // namespace faultline
