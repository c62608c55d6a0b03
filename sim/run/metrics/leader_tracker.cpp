#include "sim/run/metrics/leader_tracker.hpp"

#include <algorithm>
#include <utility>

#include "sim/scenario/fault/replica_groups.hpp"

namespace faultline {

void LeaderTracker::find_groups() {
  if (!groups_.empty()) return;
  const auto groups = replica_groups_of(service_, true).groups;
  groups_.resize(service_.size());
  for (std::size_t group = 0; group < groups.size(); ++group) {
    for (const std::uint32_t node : groups[group]) groups_[node] = group;
  }
  leaders_.resize(groups.size());
  without_ = groups.size();
}

void LeaderTracker::change(EndpointId node, bool leads) {
  find_groups();
  std::vector<EndpointId>& leaders = leaders_[groups_[service_.number_of(node)]];
  if (leaders.empty()) --without_;
  std::erase(leaders, node);
  if (leads) leaders.push_back(node);
  ever_ |= leads;
  if (leaders.empty()) ++without_;
}

Duration LeaderTracker::take_leaderless(Time now) {
  const Duration passed = now - std::exchange(accounted_, now);
  return without_ > 0 ? passed : Duration::zero();
}

std::size_t LeaderTracker::leaders_of_worst_group(const std::vector<std::size_t>& leading) {
  if (leading.empty()) return 0;
  find_groups();
  std::vector<std::size_t> counts(leaders_.size());
  for (const std::size_t node : leading) ++counts[groups_[node]];
  const auto [fewest, most] = std::ranges::minmax(counts);
  return most > 1 ? most : fewest;
}

}  // namespace faultline
