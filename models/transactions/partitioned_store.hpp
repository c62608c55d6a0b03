// The catalog entry that the transactional stores with one node for each shard have in common.
#pragma once

#include <vector>

#include "sim/components/transactions/partition_map.hpp"
#include "sim/model/catalog.hpp"

namespace faultline {

/// `Parameters` has the member `partitioning`.
template <class Parameters>
struct PartitionedStore {
  static DataKind data_kind(const Parameters&) { return DataKind::transactional; }
  static bool serves(const Parameters&, OperationKind kind) {
    return kind == OperationKind::get || kind == OperationKind::transaction;
  }
  static std::vector<EndpointId> replica_nodes(const Parameters& parameters,
                                               const ServiceView& service, Key key) {
    return {PartitionMap(service.nodes, parameters.partitioning).owner_of(key)};
  }
};

}  // namespace faultline
