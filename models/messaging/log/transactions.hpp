// The transaction coordinator (KIP-98). It records the partitions that a transaction writes to,
// decides its outcome together with its consumer offsets, and then writes a marker to each of them.
// A marker fences all later batches of its transaction (KIP-890).
#pragma once

#include "models/messaging/log/connection.hpp"
#include "models/messaging/log/groups.hpp"

namespace faultline::commit_log {

class Transactions {
 public:
  Transactions(BrokerContext& broker, Quorum& quorum, Groups& groups)
      : broker_(broker), quorum_(quorum), groups_(groups), ended_(broker.node.endpoint()) {}

  /// Checks its timers, and finishes what an earlier coordinator has left.
  void tick();
  Task<Ack> on(const UpdateTransaction& update);
  Task<OffsetsReply> on(const FetchOffsets& request);

 private:
  bool has_expired(const Transaction& transaction) const;
  Task<> abort_expired();
  void decide(ProducerId producer, Transaction& transaction, bool commit);
  Task<> write_markers(ProducerId producer, Transaction& transaction);
  /// To the partitions that `leader` leads; takes those out of `left` that have the marker then.
  Task<> write_marker(BrokerId leader, Shared<Batch> marker, std::set<PartitionId>& left);

  BrokerContext& broker_;
  Quorum& quorum_;
  Groups& groups_;
  std::map<BrokerId, Connection> connections_;
  std::set<ProducerId> writing_;
  messaging::Signal ended_;
  bool busy_ = false;
};

}  // namespace faultline::commit_log
