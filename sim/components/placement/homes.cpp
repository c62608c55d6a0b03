#include "sim/components/placement/homes.hpp"

#include <iterator>
#include <set>

#include <fmt/format.h>

namespace faultline {

std::string settle_homes(PartitionerSettings& placement, std::uint64_t keys,
                         std::span<const std::uint32_t> regions,
                         const std::vector<std::string>& region_names) {
  if (placement.kind != PartitionerKind::geographic) return "";
  const std::set<std::uint32_t> all(regions.begin(), regions.end());
  if (all.size() <= 1) return "";
  placement.groups = static_cast<std::uint32_t>(all.size());
  placement.homes.clear();
  for (const std::uint32_t region : regions) {
    const auto home = std::distance(all.begin(), all.find(region));
    placement.homes.push_back(static_cast<std::uint32_t>(home));
  }
  std::string ranges;
  std::uint64_t group = 0;
  for (const std::uint32_t region : all) {
    const std::uint64_t first = keys * group / all.size();
    const std::uint64_t last = keys * ++group / all.size() - 1;
    ranges += fmt::format("{}{} to {} in {}", ranges.empty() ? "" : ", ", first, last,
                          region_names[region]);
  }
  return "home regions of keys: " + ranges;
}

}  // namespace faultline
