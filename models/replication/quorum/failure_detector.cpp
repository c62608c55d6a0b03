// Failure detection by gossip, without its messages: a node's heartbeat spreads along every chain
// of running nodes, and a node that is silent for suspect_after is marked down. Until then, each
// request that needs it times out.
#include <numeric>

#include "models/replication/quorum/quorum.hpp"
#include "sim/components/transport/reachability.hpp"

namespace faultline::quorum {
namespace {

/// Nodes that hear each other miss the same nodes, so one of them finds those for all.
struct GossipRound {
  Time at = never;
  std::vector<std::shared_ptr<const std::vector<NodeNumber>>> silent;  ///< It is by node.
};

}  // namespace

Task<> Quorum::detect_failures() {
  const Duration limit = parameters_.suspect_after.value_or(Duration::zero());
  std::map<NodeNumber, Time> silent_since;
  const Duration period = std::min<Duration>(limit, std::chrono::seconds(1));
  if (context_.elapsed() == Time{}) {
    // The others are still starting. Those that the first round misses were never heard.
    co_await sleep(period);
    for (const NodeNumber node : out_of_reach()) silent_since[node] = Time{};
  }
  for (;;) {
    const std::vector<NodeNumber> silent = out_of_reach();
    std::erase_if(silent_since, [&](const auto& each) {
      return !std::ranges::binary_search(silent, each.first);
    });
    for (const NodeNumber node : silent) {
      const Time since = silent_since.try_emplace(node, context_.elapsed()).first->second;
      if (context_.elapsed() - since >= limit && !suspects(node) &&
          (ring_ == nullptr || !placement().partitions_of(node, replicas_).empty()))
        suspect(node);
      if (suspects(node)) silent_since.erase(node);
    }
    co_await sleep(period);
  }
}

bool Quorum::is_gossiping(EndpointId node) const {
  const Endpoint& endpoint = context_.endpoint().world().endpoint(node);
  const auto* const peer = static_cast<const Quorum*>(endpoint.node());
  return peer != nullptr && !endpoint.paused() && peer->stage_ != Stage::stopping;
}

/// Returns the nodes whose gossip cannot get here, in ascending order.
std::vector<NodeNumber> Quorum::out_of_reach() const {
  World& world = context_.endpoint().world();
  GossipRound& round =
      world.shared_state<std::map<EndpointId, GossipRound>>("gossip rounds")[nodes().front()];
  if (round.at != context_.elapsed())
    round = {context_.elapsed(), decltype(round.silent)(nodes().size())};
  if (const auto& known = round.silent[context_.number()]) return *known;
  std::vector<NodeNumber> silent(nodes().size());
  std::iota(silent.begin(), silent.end(), 0);
  std::vector<EndpointId> heard{self()};
  for (std::size_t i = 0; i < heard.size(); ++i) {
    std::erase_if(silent, [&](NodeNumber node) {
      const bool is_heard = is_gossiping(nodes()[node]) && can_talk(world, heard[i], nodes()[node]);
      if (is_heard) heard.push_back(nodes()[node]);
      return is_heard;
    });
  }
  // A node that is stopping still listens, but passes nothing on.
  if (!is_gossiping(self())) return silent;
  const auto shared = std::make_shared<const std::vector<NodeNumber>>(silent);
  for (const EndpointId node : heard) round.silent[context_.number_of(node)] = shared;
  return silent;
}

/// A node that stops cleanly says so, and is marked down at once.
void Quorum::begin_shutdown() {
  if (!parameters_.gossips()) return;
  stage_ = Stage::stopping;
  for (const EndpointId node : nodes()) tell(node, Shutdown{});
}

void Quorum::on(EndpointId from, Shutdown /*shutdown*/) { suspect(context_.number_of(from)); }

/// A restarted node is a replica at once, and a coordinator only when gossip has settled.
Task<> Quorum::open_client_port() {
  constexpr Duration settle_time = std::chrono::seconds(8);  // Gossiper.waitToSettle
  stage_ = Stage::starting;
  co_await sleep(settle_time);
  if (stage_ == Stage::stopping) co_return;
  stage_ = Stage::serving;
  monitor_->announce_up(self());
}

ServerRole Quorum::on(EndpointId /*from*/, Hello /*hello*/) {
  return {.running = stage_ == Stage::serving, .takes_reads = true, .takes_writes = true};
}

}  // namespace faultline::quorum
