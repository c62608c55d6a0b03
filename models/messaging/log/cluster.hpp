// What the parts of a broker share, and the state that Kafka keeps in its internal topics.
#pragma once

#include <map>
#include <optional>
#include <set>

#include "models/messaging/log/messages.hpp"

namespace faultline::commit_log {

struct Group {
  struct Member {
    std::uint32_t round = 0;  ///< This is the round of its last join.
    bool waits = false;       ///< It waits for the end of the rebalance.
    std::vector<PartitionId> assignment;
  };

  bool owns(MemberId member, PartitionId partition) const {
    const auto found = owners.find(partition);
    return found != owners.end() && found->second == member;
  }

  const ConsumerSettings* settings = nullptr;
  std::map<MemberId, Member> members;
  std::map<PartitionId, MemberId> owners;
  std::map<PartitionId, Offset> offsets;
  std::optional<Time> rebalancing_since;
  Time rebalance_not_before{};
};

struct Transaction {
  enum class Phase : std::uint8_t { open, writing_markers, ended };
  std::uint32_t number = 0;
  Phase phase = Phase::ended;
  bool committed = false;
  Time began{};
  GroupId group = 0;
  std::vector<PartitionId> inputs;
  std::set<PartitionId> outputs;
};

/// The content of __cluster_metadata, __consumer_offsets and __transaction_state. Their replication
/// is not simulated record by record: only the controller or the coordinator changes it, after a
/// round trip to a majority of the brokers (Quorum::replicate()).
struct ReplicatedState {
  static ReplicatedState& of(const ServiceView& service, const Layout& layout) {
    if (!service.external_state) {
      auto state = std::make_shared<ReplicatedState>();
      state->metadata = Shared<Metadata>::make(layout.initial());
      service.external_state = std::move(state);
    }
    return *static_cast<ReplicatedState*>(service.external_state.get());
  }

  BrokerId controller = 0;
  std::uint64_t term = 1;  ///< This is the controller's term.
  Shared<Metadata> metadata;
  std::map<GroupId, Group> groups;
  std::map<ProducerId, Transaction> transactions;
};

struct BrokerContext {
  BrokerId id() const { return node.number(); }
  Time now() const { return node.elapsed(); }
  Incarnation incarnation() const { return node.endpoint().since(); }
  /// Whether the controller knows of this process. Until it does, the broker serves nothing.
  bool registered() const {
    return metadata && metadata->brokers[id()].incarnation == incarnation();
  }
  /// A random part of a timer's period. Brokers did not all start at the beginning of the run.
  Duration phase(const std::string& timer, Duration period) const {
    RandomStream random(node.endpoint().world().seed, "log/" + timer + "/" + std::to_string(id()));
    return from_seconds(random.uniform() * seconds(period));
  }

  Context& node;
  const Parameters& parameters;
  const Layout& layout;
  LogMonitor& monitor;
  ReplicatedState& replicated;
  Shared<Metadata> metadata;  ///< the latest that it has been sent; null after a restart
};

}  // namespace faultline::commit_log
