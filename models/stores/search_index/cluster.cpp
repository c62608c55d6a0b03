#include "models/stores/search_index/cluster.hpp"

#include <algorithm>
#include <memory>

namespace faultline::search_index {
namespace {

ClusterState& state_of(const ServiceView& service, const Parameters& parameters) {
  if (!service.external_state) {
    service.external_state = std::make_shared<ClusterState>(
        parameters, static_cast<std::uint32_t>(service.nodes.size()));
  }
  return *static_cast<ClusterState*>(service.external_state.get());
}

}  // namespace

ClusterState::ClusterState(const Parameters& parameters, std::uint32_t nodes)
    : shards(parameters.shards.value_or(1)), has_started(nodes) {
  const std::uint32_t copies = 1 + parameters.replicas.value_or(0);
  // With fewer shards than nodes, each shard's replicas follow those of the previous shard.
  const std::uint32_t stride = shards.size() < nodes && copies < nodes ? copies : 1;
  for (std::uint32_t shard = 0; shard < shards.size(); ++shard) {
    for (std::uint32_t copy = 0; copy < copies; ++copy) {
      shards[shard].nodes.push_back((shard * stride + copy) % nodes);
    }
    shards[shard].in_sync = shards[shard].nodes;
  }
}

Membership::Membership(Context& context, const Parameters& parameters)
    : context_(context),
      failure_timeout_(parameters.failure_timeout),
      state_(state_of(context.service(), parameters)),
      peers_(context.nodes().size(), Peer{context.elapsed(), std::nullopt}) {}

void Membership::receive(std::uint32_t node, const Heartbeat& heartbeat) {
  peers_[node] = heartbeat.closing ? Peer{} : Peer{context_.elapsed(), heartbeat.lost_master};
}

bool Membership::hears(std::uint32_t node) const {
  const std::optional<Time>& heard = peers_[node].heard;
  return node == context_.number() || (heard && context_.elapsed() - *heard < failure_timeout_);
}

/// With an even number of nodes, the last has no vote, as in Elasticsearch.
template <class Agrees>
bool Membership::majority(Agrees agrees) const {
  const std::size_t voters = peers_.size() - 1 + peers_.size() % 2;
  std::size_t votes = 0;
  for (std::uint32_t node = 0; node < voters; ++node) {
    if (node == context_.number() || (hears(node) && agrees(peers_[node]))) ++votes;
  }
  return 2 * votes > voters;
}

bool Membership::has_master() const {
  if (state_.master != context_.number()) return hears(state_.master);
  return majority([](const Peer&) { return true; });
}

Heartbeat Membership::heartbeat() const {
  Heartbeat heartbeat;
  if (!hears(state_.master)) heartbeat.lost_master = state_.master;
  return heartbeat;
}

void Membership::review() {
  const auto has_lost_it = [&](const Peer& peer) { return peer.lost_master == state_.master; };
  if (!hears(state_.master) && majority(has_lost_it)) state_.master = context_.number();
  if (state_.master != context_.number() || !has_master()) return;
  const auto failed = [&](std::uint32_t node) { return !hears(node); };
  for (ClusterState::Shard& shard : state_.shards) {
    // The last replicas stay in the set, since only they can bring the shard back.
    if (!std::ranges::all_of(shard.in_sync, failed)) std::erase_if(shard.in_sync, failed);
  }
}

}  // namespace faultline::search_index
