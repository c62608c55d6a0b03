#include "models/partitioning/sharded/shards.hpp"

#include <algorithm>
#include <array>
#include <chrono>

#include "sim/components/rpc/node_health.hpp"
#include "sim/model/obstacle.hpp"

namespace faultline::sharded {

Obstacle Shards::lasting_obstacle(std::uint32_t shard, const Inquiry& inquiry) const {
  const Inquiry own{inquiry.world, inquiry.request, context_.endpoint().id()};
  Obstacle found = own.obstacle_among(nodes_of(shard));
  // Models word these kinds in their own ways, under the same names.
  const std::array lasting{obstacles::no_majority.name, obstacles::minority_side.name,
                           obstacles::all_down.name, obstacles::all_cut_off.name};
  if (!found || !std::ranges::contains(lasting, found.kind->name)) return {};
  found.behind = node_of(shard);
  return found;
}

bool Shards::is_silent(EndpointId replica) const {
  const World& world = context_.endpoint().world();
  const Endpoint& server = world.endpoint(replica);
  return !server.up() || server.paused() || !world.connected(context_.endpoint().id(), replica);
}

/// Pings that would be answered are not simulated: they would outnumber all other messages.
Task<> Shards::keep_pinging(Duration timeout) {
  for (;;) {
    co_await context_.sleep(std::chrono::seconds(1));
    for (std::uint32_t shard = 0; shard < behind_.copies; ++shard) {
      for (const EndpointId replica : nodes_of(shard)) {
        if (!is_silent(replica)) continue;
        NodeHealth* const health = (*this)[shard].health();
        if (health != nullptr && !health->is_down(replica))
          context_.spawn(ping(*health, replica, timeout));
      }
    }
  }
}

Task<> Shards::ping(NodeHealth& health, EndpointId replica, Duration timeout) {
  const auto answer = co_await call<Node>(context_.endpoint(), replica, HealthCheck{}, timeout);
  if (!answer && is_silent(replica)) health.mark_down(replica);
}

}  // namespace faultline::sharded
