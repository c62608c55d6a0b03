// Which nodes of a service share a leader: those of a copy, or of one replica group within it.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/model/service.hpp"

namespace faultline {

struct ReplicaGroups {
  /// Numbers of nodes. One that holds no keys counts with the first group of its copy.
  std::vector<std::vector<std::uint32_t>> groups;
  std::vector<bool> is_replica;  ///< by node; false for a view service or a spare
};

/// Asks the model where keys live. Unless the service is `led`, each copy is one group.
ReplicaGroups replica_groups_of(const Service& service, bool led);

}  // namespace faultline
