#include "models/replication/quorum/token_ranges.hpp"

#include <algorithm>
#include <map>
#include <queue>
#include <utility>

#include "sim/core/random.hpp"

namespace faultline::quorum {
namespace {

/// Fills the next `replicas` places of every range, from the nodes that are added one by one.
class RangeAllocator {
 public:
  RangeAllocator(TokenRanges& table, std::span<const NodeSite> sites, std::uint32_t replicas)
      : table_(table), sites_(sites), replicas_(replicas), first_(table.owners.front().size()) {}

  void add(std::uint32_t node) {
    const bool zone_is_small = ++zone_sizes_[sites_[node].zone] <= replicas_;
    std::vector<std::uint32_t>& own = held_[node];
    if (held_.size() > replicas_) {
      if (zone_is_small) spread_to(node);
      even_out(node);
      return;
    }
    for (std::uint32_t range = 0; range < table_.owners.size(); ++range) {
      table_.owners[range].push_back(node);
      own.push_back(range);
    }
  }

 private:
  std::span<const std::uint32_t> owners(std::uint32_t range) const {
    return std::span(table_.owners[range]).subspan(first_);
  }

  /// How many of the replicas other than `replaced` share the region of `node`, and its zone.
  std::pair<int, int> crowding(std::uint32_t range, std::uint32_t replaced,
                               std::uint32_t node) const {
    std::pair<int, int> found;
    for (const std::uint32_t other : owners(range)) {
      if (other == replaced) continue;
      if (sites_[other].region == sites_[node].region) ++found.first;
      if (sites_[other].zone == sites_[node].zone) ++found.second;
    }
    return found;
  }

  void transfer(std::uint32_t range, std::uint32_t from, std::uint32_t to) {
    const auto place = std::ranges::find(table_.owners[range], from);
    *place = to;
    std::erase(held_[from], range);
    held_[to].push_back(range);
    table_.joins[to].push_back(
        {range, static_cast<std::uint32_t>(place - table_.owners[range].begin()), from, to});
  }

  /// Takes every range that is then spread more widely.
  void spread_to(std::uint32_t node) {
    for (std::uint32_t range = 0; range < table_.owners.size(); ++range) {
      const std::uint32_t from = std::ranges::max(owners(range), {}, [&](std::uint32_t each) {
        return std::pair(crowding(range, each, node) < crowding(range, each, each),
                         held_[each].size());
      });
      if (crowding(range, from, node) < crowding(range, from, from)) transfer(range, from, node);
    }
  }

  /// Takes ranges from the nodes that have the most.
  void even_out(std::uint32_t node) {
    std::priority_queue<std::pair<std::size_t, std::uint32_t>> donors;
    const bool one_in_each_zone = zone_sizes_.size() == replicas_;
    for (const auto& [other, ranges] : held_) {
      if (!one_in_each_zone || sites_[other].zone == sites_[node].zone)
        donors.emplace(ranges.size(), other);
    }
    while (!donors.empty() && donors.top().first > held_[node].size() + 1) {
      const std::uint32_t from = donors.top().second;
      donors.pop();
      if (take_one(from, node)) donors.emplace(held_[from].size(), from);
    }
  }

  bool take_one(std::uint32_t from, std::uint32_t to) {
    std::vector<std::uint32_t>& ranges = held_[from];
    for (std::size_t left = ranges.size(); left > 0; --left) {  // in random order
      std::swap(ranges[scatter(++draws_ + (std::uint64_t{first_} << 32U)) % left],
                ranges[left - 1]);
      const std::uint32_t range = ranges[left - 1];
      if (!std::ranges::contains(owners(range), to) &&
          crowding(range, from, to) <= crowding(range, from, from)) {
        transfer(range, from, to);
        return true;
      }
    }
    return false;
  }

  TokenRanges& table_;
  std::span<const NodeSite> sites_;
  std::uint32_t replicas_;
  std::size_t first_;
  std::map<std::uint32_t, std::vector<std::uint32_t>> held_;  ///< ranges by node
  std::map<std::uint32_t, std::uint32_t> zone_sizes_;
  std::uint64_t draws_ = 0;
};

}  // namespace

TokenRanges allocate_ranges(std::span<const NodeSite> nodes, std::uint32_t ranges,
                            std::span<const std::uint32_t> replicas, bool by_region) {
  TokenRanges table;
  table.owners.resize(ranges);
  table.joins.resize(nodes.size());
  for (std::uint32_t region = 0; region < replicas.size(); ++region) {
    if (replicas[region] == 0) continue;
    RangeAllocator allocator(table, nodes, replicas[region]);
    for (std::uint32_t node = 0; node < nodes.size(); ++node) {
      if (!by_region || nodes[node].region == region) allocator.add(node);
    }
  }
  return table;
}

}  // namespace faultline::quorum
