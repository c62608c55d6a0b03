#include "models/messaging/log/metadata.hpp"

#include <algorithm>
#include <set>

namespace faultline::commit_log {

Layout::Layout(const std::vector<messaging::Topic>& topics, const Parameters& parameters,
               const std::vector<std::uint32_t>& zones)
    : brokers_(static_cast<std::uint32_t>(zones.size())),
      factor_(parameters.replication_factor.value_or(1)),
      min_in_sync_(parameters.min_insync_replicas.value_or(1)) {
  for (const messaging::Topic& topic : topics) {
    names_.push_back(topic.name);
    first_.push_back(size() +
                     static_cast<std::uint32_t>(topic.partitions.value_or(parameters.partitions)));
  }
  const std::size_t zone_count = std::set(zones.begin(), zones.end()).size();
  for (PartitionId partition = 0; partition < size(); ++partition) {
    std::vector<BrokerId> chosen{partition % brokers_};
    std::set used{zones[chosen.front()]};
    // The followers shift with each round, so that a dead leader's load spreads over all brokers.
    for (std::uint32_t step = partition / brokers_; chosen.size() < factor_; ++step) {
      const BrokerId broker = (chosen.front() + 1 + step % (brokers_ - 1)) % brokers_;
      if (std::ranges::contains(chosen, broker)) continue;
      if (used.size() == zone_count || used.insert(zones[broker]).second) chosen.push_back(broker);
    }
    replicas_.insert(replicas_.end(), chosen.begin(), chosen.end());
  }
}

std::string Layout::name(PartitionId partition) const {
  const auto topic =
      static_cast<std::size_t>(std::ranges::upper_bound(first_, partition) - first_.begin() - 1);
  return names_[topic] + "-" + std::to_string(partition - first_[topic]);
}

ReplicaSet Layout::replica_on(PartitionId partition, BrokerId broker) const {
  const auto all = replicas(partition);
  const auto found = std::ranges::find(all, broker);
  return found == all.end() ? 0 : only(static_cast<std::size_t>(found - all.begin()));
}

Metadata Layout::initial() const {
  Metadata metadata;
  metadata.brokers.resize(brokers_);
  metadata.coordinator = 1 % brokers_;
  for (PartitionId partition = 0; partition < size(); ++partition) {
    const BrokerId leader = replicas(partition).front();
    metadata.partitions.push_back(
        {.leader = leader, .last_leader = leader, .in_sync = only(factor_) - 1});
  }
  return metadata;
}

MetadataChange::MetadataChange(const Parameters& parameters, Metadata current)
    : next(std::move(current)), parameters_(parameters), layout_(*parameters.layout) {
  ++next.version;
}

void MetadataChange::fence(BrokerId broker) {
  next.brokers[broker].alive = false;
  for (PartitionId partition = 0; partition < layout_.size(); ++partition) {
    const PartitionState& state = next.partitions[partition];
    const ReplicaSet rest = state.in_sync & ~layout_.replica_on(partition, broker);
    if (rest == state.in_sync) continue;
    if (rest != 0 || parameters_.eligible_leader_replicas) set_in_sync(partition, rest);
    if (state.leader == broker) elect(partition);
  }
  const auto alive = std::ranges::find(next.brokers, true, &BrokerState::alive);
  if (next.coordinator == broker && alive != next.brokers.end()) {
    next.coordinator = static_cast<BrokerId>(alive - next.brokers.begin());
  }
}

void MetadataChange::admit(BrokerId broker, Incarnation incarnation, bool clean) {
  const bool restarted = next.brokers[broker].incarnation != incarnation;
  next.brokers[broker] = {incarnation, true};
  if (!next.brokers[next.coordinator].alive) next.coordinator = broker;
  for (PartitionId partition = 0; partition < layout_.size(); ++partition) {
    PartitionState& state = next.partitions[partition];
    const ReplicaSet replica = layout_.replica_on(partition, broker);
    if (replica == 0) continue;
    if (restarted && !clean && parameters_.eligible_leader_replicas) {
      set_in_sync(partition, state.in_sync & ~replica);
      state.eligible &= ~replica;
    }
    if (state.leader == no_broker || (restarted && state.leader == broker))
      elect(partition, broker);
  }
}

void MetadataChange::set_in_sync(PartitionId partition, ReplicaSet in_sync) {
  PartitionState& state = next.partitions[partition];
  shrinks += size_of(state.in_sync & ~in_sync);
  const bool too_few = size_of(in_sync) < layout_.min_in_sync();
  state.eligible = too_few && parameters_.eligible_leader_replicas
                       ? (state.eligible | state.in_sync) & ~in_sync
                       : 0;
  state.in_sync = in_sync;
  ++state.version;
}

void MetadataChange::elect_preferred_leaders() {
  for (PartitionId partition = 0; partition < layout_.size(); ++partition) {
    const PartitionState& state = next.partitions[partition];
    const BrokerId preferred = first_alive(partition, state.in_sync & only(0));
    if (preferred != no_broker && preferred != state.leader) set_leader(partition, preferred);
  }
}

void MetadataChange::set_leader(PartitionId partition, BrokerId leader) {
  PartitionState& state = next.partitions[partition];
  if (leader == no_broker && state.leader == no_broker) return;
  state.leader = leader;
  ++state.leader_epoch;
  ++state.version;
  if (leader == no_broker) return;
  state.last_leader = leader;
  ++elections;
}

void MetadataChange::elect(PartitionId partition, BrokerId reluctant) {
  PartitionState& state = next.partitions[partition];
  BrokerId leader =
      first_alive(partition, state.in_sync & ~layout_.replica_on(partition, reluctant));
  if (leader == no_broker) leader = first_alive(partition, state.in_sync);
  if (leader != no_broker) return set_leader(partition, leader);
  leader = first_alive(partition, state.eligible);
  if (leader == no_broker && (state.in_sync | state.eligible) == 0) {
    // All have restarted uncleanly. The last leader is the most likely to have everything.
    leader = first_alive(partition, layout_.replica_on(partition, state.last_leader));
  }
  if (leader == no_broker && parameters_.unclean_election) {
    leader = first_alive(partition, ~ReplicaSet{0});
    if (leader != no_broker) {
      ++unclean_elections;
      state.in_sync = state.eligible = 0;
    }
  }
  if (leader != no_broker) set_in_sync(partition, layout_.replica_on(partition, leader));
  set_leader(partition, leader);
}

BrokerId MetadataChange::first_alive(PartitionId partition, ReplicaSet among) const {
  const auto replicas = layout_.replicas(partition);
  for (std::size_t i = 0; i < replicas.size(); ++i) {
    if ((among & only(i)) != 0 && next.brokers[replicas[i]].alive) return replicas[i];
  }
  return no_broker;
}

}  // namespace faultline::commit_log
