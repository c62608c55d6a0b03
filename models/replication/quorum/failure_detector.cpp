// Failure detection by gossip, without its messages: news of a node spreads along every chain of
// running nodes, and a node of which there is none for suspect_after is marked down. Until then,
// each request that needs it times out.
#include "models/replication/quorum/quorum.hpp"
#include "sim/components/transport/tcp_layer.hpp"
#include "sim/model/background_sleep.hpp"

namespace faultline::quorum {

/// A request to `node` has timed out.
void Quorum::note_silence(NodeNumber node, Duration so_far) {
  if (!parameters_.gossips()) return suspect(node);
  if (!suspects(node) && watched_.insert(node).second)
    spawn(watch(node, context_.elapsed() - so_far));
}

Task<> Quorum::watch(NodeNumber node, Time silent_since) {
  constexpr Duration round = std::chrono::seconds(1);
  const Time conviction = silent_since + parameters_.suspect_after.value_or(Duration::zero());
  while (!suspects(node) && !hears_of(nodes()[node])) {
    const Duration left = time_until(conviction);
    if (left == Duration::zero()) suspect(node);
    co_await background_sleep(context_, std::clamp(left, round / 10, round));
  }
  watched_.erase(node);
}

bool Quorum::is_gossiping(EndpointId node) const {
  const Endpoint& endpoint = context_.endpoint().world().endpoint(node);
  const auto* const peer = static_cast<const Quorum*>(endpoint.node());
  return peer != nullptr && !endpoint.paused() && peer->stage_ != Stage::stopping;
}

bool Quorum::hears_of(EndpointId node) const {
  if (!is_gossiping(node)) return false;
  const World& world = context_.endpoint().world();
  const TcpLayer* const tcp = TcpLayer::of(world);
  const auto talk = [&](EndpointId one, EndpointId other) {
    return world.connected(one, other) && (tcp == nullptr || !tcp->is_backing_off(one, other));
  };
  std::vector<EndpointId> informed{node};
  for (std::size_t i = 0; i < informed.size(); ++i) {
    if (talk(informed[i], self())) return true;
    for (const EndpointId next : nodes()) {
      if (is_gossiping(next) && talk(informed[i], next) && std::ranges::count(informed, next) == 0)
        informed.push_back(next);
    }
  }
  return false;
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
