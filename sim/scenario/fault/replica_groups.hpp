// Finds the nodes of a service that share a leader: a shard, or one replica group within it.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/model/service.hpp"

namespace faultline {

struct ReplicaGroups {
  /// The node numbers of each group. A node without keys joins the first group of its shard.
  std::vector<std::vector<std::uint32_t>> groups;
  std::vector<bool> is_replica;  ///< by node; false for a view service or a spare
};

/// Asks the model where keys live. Unless the service is `led`, each shard is one group.
ReplicaGroups replica_groups_of(const Service& service, bool led);

}  // namespace faultline
