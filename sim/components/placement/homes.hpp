// Keys that stay at home: a region's are on buckets in that region, where its clients are near them
// and its laws apply. The partitioner `geographic` has ranges of keys for regions; here is said
// which bucket stands in which.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "sim/components/placement/settings.hpp"

namespace faultline {

/// Tells a geographic partitioner where its buckets stand, if that is not the same region for all.
/// `regions`: of each bucket; they have their ranges of keys in the order of their numbers. Returns
/// what users are to know of it: which keys are where; nothing for other partitioners.
std::string settle_homes(PartitionerSettings& placement, std::uint64_t keys,
                         std::span<const std::uint32_t> regions,
                         const std::vector<std::string>& region_names);

}  // namespace faultline
