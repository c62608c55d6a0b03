#include "models/replication/leader_follower/systems/coordinator.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <utility>

#include "models/replication/leader_follower/events.hpp"
#include "models/replication/leader_follower/members.hpp"
#include "models/replication/leader_follower/systems/host_ping.hpp"
#include "sim/components/replication/leader_group.hpp"
#include "sim/core/pool_containers.hpp"

namespace faultline::leader_follower {
namespace {

/// By host, ascending.
using Weights = PoolVector<std::pair<HostId, std::size_t>>;

/// Every host answers, which adds its `weight` to `answered`.
struct WeightedProbe {
  std::size_t weight;
  std::shared_ptr<std::size_t> answered;

  static bool is_answered() { return true; }
  void on_answer() const { *answered += weight; }
};

/// Pings to some hosts, and the weight of those that have answered.
class Poll {
 public:
  [[gnu::flatten]] Poll(Endpoint& sender, const Weights& weights) {
    for (const auto& [host, weight] : weights) {
      total_ += weight;
      HostPing<WeightedProbe>::send(sender, host, {weight, answered_});
    }
  }
  bool won() const { return 2 * *answered_ > total_; }
  bool tied() const { return 2 * *answered_ == total_; }

 private:
  std::shared_ptr<std::size_t> answered_ =
      std::allocate_shared<std::size_t>(PoolAllocator<std::size_t>());
  std::size_t total_ = 0;
};

/// If the nodes are split evenly, the other hosts decide; if they are too, the first node does.
Weights tie_breakers(const World& world, std::span<const EndpointId> nodes) {
  std::map<HostId, std::size_t> weights;
  for (const Endpoint* endpoint : world.endpoints) {
    if (endpoint != nullptr) weights[endpoint->host()] = 2;
  }
  for (const EndpointId node : nodes) weights.erase(world.endpoint(node).host());
  weights[world.endpoint(nodes.front()).host()] = 1;
  return {weights.begin(), weights.end()};
}

[[gnu::flatten]] Weights hosts_of(const World& world, std::span<const EndpointId> nodes) {
  Weights hosts(nodes.size());
  for (std::size_t i = 0; i < nodes.size(); ++i) hosts[i] = {world.endpoint(nodes[i]).host(), 1};
  if (!std::ranges::is_sorted(hosts)) std::ranges::sort(hosts);
  hosts.erase(std::unique(hosts.begin(), hosts.end()), hosts.end());
  return hosts;
}

/// Whether a lock store on the hosts of the voters would have a majority in reach of `own`.
bool has_majority_of_hosts(const Endpoint& own, std::span<const EndpointId> voters) {
  const World& world = own.world();
  const auto is_in_reach = [&](EndpointId each) {
    const Endpoint& voter = world.endpoint(each);
    return (voter.up() || voter.refuses_connections()) &&
           !(world.cut && world.cut(own.host(), voter.host()));
  };
  return 2 * std::ranges::count_if(voters, is_in_reach) > std::ssize(voters);
}

}  // namespace

LeaderLock& leader_lock(const Context& context, EndpointId first_leader, Duration ttl) {
  std::shared_ptr<void>& state = context.service().external_state;
  if (!state) state = std::make_shared<LeaderLock>(LeaderLock{0, first_leader, Time{} + ttl});
  return *static_cast<LeaderLock*>(state.get());
}

Task<bool> reaches_coordinator(Context& context, std::span<const EndpointId> voters,
                               Duration timeout) {
  // The members may change while it waits.
  const PoolVector<EndpointId> asked(voters.begin(), voters.end());
  voters = asked;
  Endpoint& endpoint = context.endpoint();
  const Poll of_nodes(endpoint, hosts_of(endpoint.world(), voters));
  std::optional<Poll> of_others;  // costs a ping to every host, so only once answers are overdue
  const Time begun = context.elapsed();
  for (Duration pause = std::chrono::milliseconds(1); !of_nodes.won(); pause *= 2) {
    const Duration waited = context.elapsed() - begun;
    if (of_nodes.tied() && of_others && of_others->won()) break;
    if (waited >= timeout) co_return false;
    if (of_nodes.tied() && !of_others && waited > 3 * farthest_node(context)) {
      of_others.emplace(endpoint, tie_breakers(endpoint.world(), voters));
      pause = std::chrono::milliseconds(1);
    }
    co_await context.sleep(std::min(pause, timeout - waited));
  }
  if (!has_majority_of_hosts(endpoint, voters)) context.emit(lock_store_assumed);
  co_return true;
}

Obstacle without_coordinator(Context& context, std::span<const EndpointId> voters) {
  const World& world = context.endpoint().world();
  const HostId own = context.endpoint().host();
  const auto poll = [&](const Weights& weights) {
    std::size_t reached = 0;
    std::size_t all = 0;
    for (const auto& [host, weight] : weights) {
      all += weight;
      if (host == own || !world.cut || !(world.cut(own, host) || world.cut(host, own)))
        reached += weight;
    }
    return unless_majority(reached, all);
  };
  const Obstacle found = poll(hosts_of(world, voters));
  const bool wins_tie = found && 2 * found.have == found.of && !poll(tie_breakers(world, voters));
  return wins_tie ? Obstacle{} : found;
}

}  // namespace faultline::leader_follower
