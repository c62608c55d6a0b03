// The cluster's metadata: where the replicas of each partition are, which of them are in sync and
// which one leads, with the rules by which the controller changes that.
#pragma once

#include <bit>
#include <cstdint>
#include <span>
#include <stdexcept>
#include <string>
#include <vector>

#include "models/messaging/log/settings.hpp"
#include "sim/core/shared.hpp"

namespace faultline::commit_log {

using PartitionId = std::uint32_t;  ///< numbered through all topics
using BrokerId = std::uint32_t;     ///< the node's number
using Offset = std::uint64_t;
using Epoch = std::int32_t;
/// Replicas of one partition, as bits by their position in Layout::replicas().
using ReplicaSet = std::uint32_t;
/// When a broker's process started, which tells it from its predecessors.
using Incarnation = Time;

inline constexpr BrokerId no_broker = ~BrokerId{0};
inline constexpr Epoch no_epoch = -1;

constexpr ReplicaSet only(std::size_t replica) { return ReplicaSet{1} << replica; }
constexpr std::uint32_t size_of(ReplicaSet set) {
  return static_cast<std::uint32_t>(std::popcount(set));
}

inline void invariant(bool holds, const char* what) {
  if (!holds) throw std::logic_error(std::string("log: ") + what);
}

struct PartitionState {
  BrokerId leader = no_broker;
  BrokerId last_leader = no_broker;  ///< the present one, if there is one
  Epoch leader_epoch = 0;
  std::uint32_t version = 0;  ///< rises with every change
  ReplicaSet in_sync = 0;
  /// Out of sync, but with all committed records: they left while the high watermark stood still.
  ReplicaSet eligible = 0;
};

struct BrokerState {
  Incarnation incarnation{};
  bool alive = true;
};

struct Metadata {
  std::uint64_t version = 0;
  std::vector<BrokerState> brokers;
  std::vector<PartitionState> partitions;
  BrokerId coordinator = 0;  ///< It coordinates groups and transactions.
};

/// What never changes: the partitions of the topics, and the brokers of their replicas.
class Layout {
 public:
  /// `zones` has each broker's zone. Replicas are dealt round robin, across zones if possible.
  Layout(const std::vector<messaging::Topic>& topics, const Parameters& parameters,
         const std::vector<std::uint32_t>& zones);

  std::uint32_t size() const { return first_.back(); }
  PartitionId first(messaging::TopicId topic) const { return first_[topic]; }
  std::uint32_t count(messaging::TopicId topic) const { return first_[topic + 1U] - first_[topic]; }
  std::size_t topics() const { return names_.size(); }
  /// "orders-3"
  std::string name(PartitionId partition) const;
  /// The first is the preferred leader.
  std::span<const BrokerId> replicas(PartitionId partition) const {
    return std::span(replicas_).subspan(std::size_t{partition} * factor_, factor_);
  }
  /// Empty if the broker has no replica of the partition.
  ReplicaSet replica_on(PartitionId partition, BrokerId broker) const;
  std::uint32_t replication_factor() const { return factor_; }
  std::uint32_t min_in_sync() const { return min_in_sync_; }
  /// Returns the metadata of the healthy cluster with which a run begins.
  Metadata initial() const;

 private:
  std::vector<std::string> names_;
  std::vector<PartitionId> first_{0};
  std::uint32_t brokers_;
  std::uint32_t factor_;
  std::uint32_t min_in_sync_;
  std::vector<BrokerId> replicas_;
};

/// The next version of the metadata.
class MetadataChange {
 public:
  MetadataChange(const Parameters& parameters, Metadata current);

  /// The broker's session has expired, or it shuts down.
  void fence(BrokerId broker);
  /// It is back. `clean`: it has not restarted, or flushed its logs before it did.
  void admit(BrokerId broker, Incarnation incarnation, bool clean);
  void set_in_sync(PartitionId partition, ReplicaSet in_sync);
  void elect_preferred_leaders();

  Metadata next;
  std::uint32_t elections = 0;
  std::uint32_t unclean_elections = 0;
  std::uint32_t shrinks = 0;

 private:
  void set_leader(PartitionId partition, BrokerId leader);
  /// Among the live replicas; `reluctant` only if no other one is in sync.
  void elect(PartitionId partition, BrokerId reluctant = no_broker);
  BrokerId first_alive(PartitionId partition, ReplicaSet among) const;

  const Parameters& parameters_;
  const Layout& layout_;
};

}  // namespace faultline::commit_log
