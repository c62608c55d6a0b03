// Cassandra sends a write to each other data centre once, through a random replica there that it
// has not marked down.
#include "models/replication/quorum/quorum.hpp"

namespace faultline::quorum {

Replies<Stored> Quorum::send_write(const Targets& targets, const Store& store) {
  if (!forwards_writes()) return ask(targets.nodes(), store);
  Targets direct;
  std::map<std::uint32_t, std::vector<EndpointId>> by_region;
  for (const EndpointId node : targets.nodes()) {
    if (suspects(context_.number_of(node))) continue;  // it gets a hint
    if (region_of(node) == region_of(self())) {
      direct.add(node);
    } else {
      by_region[region_of(node)].push_back(node);
    }
  }
  Replies<Stored> acks = ask(direct.nodes(), store);
  for (auto& [region, replicas] : by_region) {
    random().shuffle(replicas);
    tell(replicas.front(), ForwardStore(store, {replicas.begin() + 1, replicas.end()},
                                        acks.also_expect(replicas.size())));
  }
  return acks;
}

Task<> Quorum::on(EndpointId from, ForwardStore forward) {
  for (const EndpointId node : std::exchange(forward.others, {})) tell(node, forward);
  const Stored stored = co_await on(from, forward.store);
  forward.coordinator.reply(context_.endpoint(), stored, forward.key);
}

}  // namespace faultline::quorum
