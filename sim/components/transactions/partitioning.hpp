// How the keys of a service are partitioned among its nodes, or groups of them, as a scenario says
// it: by any partitioner (sim/components/placement). One key after the other to the next node,
// unless told otherwise. For models whose transactions touch several of them; partition_map.hpp
// goes by it.
//
//   struct Parameters { Partitioning partitioning; ... };
//   included(&Parameters::partitioning, partitioning_parameters())  // in parameters()
//   settle_partitioning(parameters.partitioning, service, shards, out);  // in settle()
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "sim/components/placement/settings.hpp"
#include "sim/core/parameters.hpp"
#include "sim/model/catalog.hpp"

namespace faultline {

struct Partitioning {
  PartitionerSettings placement{.kind = PartitionerKind::round_robin};
  std::uint64_t keys = 1000;

  std::shared_ptr<const Partitioner> partitioner;  ///< made by settle_partitioning()
};

const ParameterTable<Partitioning>& partitioning_parameters();

/// Among the first `shards` nodes of a service.
void settle_partitioning(Partitioning& partitioning, const ServiceView& service, std::size_t shards,
                         Settlement& out);
/// Among groups of nodes. `regions`: where each is.
void settle_partitioning(Partitioning& partitioning, std::span<const std::uint32_t> regions,
                         const std::vector<std::string>& region_names, Settlement& out);

}  // namespace faultline
