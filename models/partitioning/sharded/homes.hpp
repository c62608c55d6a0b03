// Which shard stands in which region, for keys that stay at home (components/placement/homes.hpp).
#pragma once

#include "sim/components/placement/settings.hpp"
#include "sim/model/catalog.hpp"

namespace faultline::sharded {

/// Tells a geographic partitioner where the copies of `shards` stand: in the region of their first
/// node.
void settle_homes(PartitionerSettings& placement, std::uint64_t keys, const Upstream& shards,
                  const std::vector<std::string>& region_names, Settlement& out);

}  // namespace faultline::sharded
