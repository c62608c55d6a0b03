#include "sim/components/placement/homes.hpp"

#include <vector>

#include "models/partitioning/sharded/homes.hpp"

namespace faultline::sharded {

void settle_homes(PartitionerSettings& placement, std::uint64_t keys, const Upstream& shards,
                  const std::vector<std::string>& region_names, Settlement& out) {
  const std::size_t nodes_each = shards.regions.size() / shards.copies;
  std::vector<std::uint32_t> regions;  // of the first node of each
  for (std::size_t node = 0; node < shards.regions.size(); node += nodes_each) {
    regions.push_back(shards.regions[node]);
  }
  std::string note = faultline::settle_homes(placement, keys, regions, region_names);
  if (!note.empty()) out.notes.push_back(std::move(note));
}

}  // namespace faultline::sharded
