#include "models/partitioning/divided_services.hpp"
#include "models/partitioning/secondary_index/secondary_index.hpp"
#include "models/partitioning/sharded/sharded.hpp"
#include "sim/model/registry.hpp"

namespace faultline {

void register_partitioning(Registry& registry) {
  registry.add_model<secondary_index::SecondaryIndex>();
  registry.add_model<sharded::Sharded>();
  registry.add_rules<ShardingRules>();
}

}  // namespace faultline
