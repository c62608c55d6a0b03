#include "tools/faultline/what_if/table_partitions.hpp"

#include <algorithm>

#include "sim/scenario/fault/roles.hpp"
#include "sim/summary/look_up.hpp"

namespace faultline::what_if {

void shard_partitions(Document& document, const Scenario& calm) {
  constexpr std::int64_t max_groups = 16;
  constexpr std::size_t max_group_size = 20;
  const auto store = std::ranges::find(calm.services, "db", &ServiceSettings::name);
  const Json& given = member_at(calm.as_run, {"services", "db", "partitions"});
  if (store == calm.services.end() || store->preset != "dynamodb" || !given.is_number() ||
      !has_leader(*store->model) || store->is_cluster() || store->copies > 1 ||
      store->nodes_each() > max_group_size)
    return;
  const auto partitions = given.get<std::int64_t>();
  std::int64_t groups = max_groups;
  while (partitions % groups != 0) --groups;
  if (groups == 1) return;
  const Json keys = {{"shards", groups},
                     {"partitions", partitions / groups},
                     {"nodes", store->nodes_each()},
                     {"hosts", store->nodes_each()},
                     {"routing", "client"}};
  for (const auto& [key, value] : keys.items()) document.set("/services/db/" + key, value.dump());
}

}  // namespace faultline::what_if
