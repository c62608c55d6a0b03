#include "sim/components/transactions/partitioning.hpp"

#include <algorithm>
#include <utility>

#include "sim/components/placement/homes.hpp"

namespace faultline {

const ParameterTable<Partitioning>& partitioning_parameters() {
  static const ParameterTable<Partitioning> table{
      included(&Partitioning::placement, partitioner_parameters()),
      keys_parameter(&Partitioning::keys),
  };
  return table;
}

void settle_partitioning(Partitioning& partitioning, const ServiceView& service, std::size_t shards,
                         Settlement& out) {
  std::vector<std::uint32_t> regions = service.regions;
  regions.resize(shards);
  settle_partitioning(partitioning, regions, service.region_names, out);
}

void settle_partitioning(Partitioning& partitioning, std::span<const std::uint32_t> regions,
                         const std::vector<std::string>& region_names, Settlement& out) {
  for (UnfitParameter& one : unused_parameters(partitioning.placement)) {
    out.problems.push_back({std::move(one.name), std::move(one.message)});
  }
  const auto shards = static_cast<std::uint32_t>(regions.size());
  std::string note = settle_homes(partitioning.placement, partitioning.keys, regions, region_names);
  if (!note.empty()) out.notes.push_back(std::move(note));
  if (auto problem = too_large(partitioning.placement, shards)) {
    out.problems.push_back({std::move(problem->name), std::move(problem->message)});
    return;
  }
  // Who deals keys out in turn need not know how many there are.
  const bool in_turn = partitioning.placement.kind == PartitionerKind::round_robin;
  const std::uint64_t keys = std::max<std::uint64_t>(partitioning.keys, in_turn ? shards : 0);
  try {
    partitioning.partitioner = make_partitioner(partitioning.placement, shards, keys);
  } catch (const BadValue& error) {
    const std::string_view decisive = decisive_parameter(partitioning.placement);
    out.problems.push_back({std::string(shards > keys ? "keys" : decisive), error.what()});
  }
}

}  // namespace faultline
