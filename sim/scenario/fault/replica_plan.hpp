// Decides which nodes of a store are to be members after a change of its size, and which are to
// lead. A store without shards is a single replica group with a node on each host.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "sim/model/service.hpp"

namespace faultline {

class ReplicaPlan {
 public:
  /// Starts from the nodes that are members or are joining now. `leaders` has the number of each
  /// group's leader within its group, or that of any member.
  ReplicaPlan(const Service& service, std::vector<std::uint32_t> leaders);

  /// Gives each group so many replicas. At the present number, those that are down are replaced.
  void set_replicas(std::size_t replicas);
  /// Spreads the replicas and the leaders evenly over so many hosts, by the same rule.
  void set_hosts(std::size_t hosts);

  const std::set<std::uint32_t>& members(std::uint32_t group) const { return members_[group]; }
  std::uint32_t leader(std::uint32_t group) const { return leaders_[group]; }
  std::set<HostId> hosts() const;
  /// Returns a host with half as many replicas again as another, since its zone has fewer hosts,
  /// and its share of the groups. The share is 0 if there is no such host.
  std::pair<HostId, double> lone_host() const;

 private:
  /// The number of other replicas in the same region, and the number in the same zone.
  using Crowding = std::pair<std::size_t, std::size_t>;

  std::size_t node(std::uint32_t group, std::uint32_t number) const {
    return group * service_.view().nodes.size() + number;
  }
  HostId host(std::uint32_t group, std::uint32_t number) const {
    return service_.settings().hosts[node(group, number)];
  }
  Crowding crowding(std::uint32_t group, const std::set<std::uint32_t>& others,
                    std::uint32_t number) const;
  /// Brings `members` to `size`, with new nodes from those of `group` that `is_allowed` accepts.
  template <class IsAllowed>
  void resize(std::uint32_t group, std::set<std::uint32_t>& members, std::size_t size,
              bool replaces, IsAllowed is_allowed) const;
  std::map<HostId, std::size_t> replicas_by_host() const;
  void balance_replicas(const std::set<HostId>& hosts);
  void balance_leaders();

  const Service& service_;
  std::vector<std::set<std::uint32_t>> members_;
  std::vector<std::uint32_t> leaders_;
};

}  // namespace faultline
