#include "sim/scenario/fault/replica_groups.hpp"

#include <utility>

namespace faultline {

ReplicaGroups replica_groups_of(const Service& service, bool led) {
  constexpr Key max_key = Key{1} << 31U;
  const auto each = static_cast<std::uint32_t>(service.size() / service.copies());
  ReplicaGroups all{{}, std::vector<bool>(service.size())};
  for (std::uint32_t copy = 0; copy < service.copies(); ++copy) {
    const std::size_t first = all.groups.size();
    std::size_t found = 0;
    // The keys grow geometrically, which reaches every group under hash and range partitioning.
    for (Key key = 0; led && found < each && key < max_key; key += 1 + key / each / 4) {
      std::vector<std::uint32_t> group;
      for (const EndpointId replica : service.replica_nodes(key, copy)) {
        const auto number = static_cast<std::uint32_t>(service.number_of(replica));
        if (all.is_replica[number]) continue;
        all.is_replica[number] = true;
        group.push_back(number);
      }
      found += group.size();
      if (!group.empty()) all.groups.push_back(std::move(group));
    }
    if (all.groups.size() == first) all.groups.emplace_back();
    for (std::uint32_t number = copy * each; number < (copy + 1) * each; ++number) {
      if (!all.is_replica[number]) all.groups[first].push_back(number);
    }
  }
  return all;
}

}  // namespace faultline
