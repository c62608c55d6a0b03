// The group coordinator: the members of each consumer group, their sessions, rebalances and
// committed offsets.
//
// A rebalance begins when a member joins, leaves or is not heard from. The others learn of it with
// their next heartbeat and join again; once all have, the partitions are assigned. A partition that
// another member still owns is left for a second round (KIP-429).
#pragma once

#include "models/messaging/log/quorum.hpp"
#include "models/messaging/records/signal.hpp"

namespace faultline::commit_log {

/// Ends a rebalance among the members that the group has.
void assign_partitions(Group& group, const Layout& layout,
                       std::span<const messaging::TopicId> topics);

class Groups {
 public:
  Groups(BrokerContext& broker, Quorum& quorum)
      : broker_(broker), quorum_(quorum), rebalanced_(broker.node.endpoint()) {}

  void tick();
  Task<Assignment> on(const JoinGroup& join);
  Ack on(Heartbeat heartbeat);
  Task<Ack> on(LeaveGroup leave);
  Task<Ack> on(const CommitOffsets& commit);
  /// Precondition of both: it may act as the coordinator.
  OffsetsReply committed(const FetchOffsets& request) const;
  void commit(GroupId group, const Offsets& offsets);

 private:
  Group& group(GroupId id) const { return broker_.replicated.groups[id]; }
  Time last_heard(MemberId id) const;
  bool has_expired(const Group& group, MemberId id, const Group::Member& member) const;
  bool can_complete(const Group& group) const;
  void report_expiry(GroupId id, MemberId member);
  void remove(GroupId id, MemberId member);
  void complete_rebalance(GroupId id);
  Task<> run_timers();

  BrokerContext& broker_;
  Quorum& quorum_;
  std::map<MemberId, Time> heartbeats_;
  Time since_{};  ///< when it became the coordinator, which starts every session anew
  messaging::Signal rebalanced_;
  bool busy_ = false;
};

}  // namespace faultline::commit_log
