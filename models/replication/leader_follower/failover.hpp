// How a node comes to lead, and when it has to stop: its part in one of the ways of failing over.
//
//   election.cpp   failover: election   the nodes vote (MongoDB, ZooKeeper)
//   lock.hpp       failover: external   the leader holds a lock in a store (Patroni)
//   sentinel.cpp   failover: sentinel   monitors promote a replica (Redis Sentinel, Orchestrator)
//   cluster.cpp    failover: cluster    the leaders of all shards vote (Redis Cluster)
//
// The base class is `failover: none`.
#pragma once

#include <chrono>
#include <memory>

#include "models/replication/leader_follower/messages.hpp"
#include "sim/model/obstacle.hpp"

namespace faultline::leader_follower {

class LeaderFollower;

class FailoverProtocol {
 public:
  explicit FailoverProtocol(LeaderFollower& node) : node_(node) {}
  FailoverProtocol(const FailoverProtocol&) = delete;
  FailoverProtocol& operator=(const FailoverProtocol&) = delete;
  virtual ~FailoverProtocol() = default;

  /// The node's process has started, for the first time or not.
  virtual void started() {}
  /// The node has restarted, and has forgotten what it promised.
  virtual void restarted() {}
  /// The node has started, and knows its term.
  virtual void join(bool first_boot);
  /// The node has a new leader, or none.
  virtual void watch_leader() {}
  /// The leader's connection has closed.
  virtual void disconnected() {}
  /// False while the node is still configured as a leader, though it is none, or while it is shut
  /// out for its stalled disk.
  virtual bool may_follow() const { return true; }

  // Messages from the same protocol at other nodes.
  virtual Task<Vote> vote(EndpointId candidate, VoteRequest request);
  virtual Vote confirm_leader(const FailsafeCheck& /*check*/) { return {}; }
  virtual SentinelView view_of(Term /*term*/) const { return {}; }
  virtual void answered(Term /*term*/) {}
  virtual void gossip(EndpointId /*from*/, const ClusterGossip& /*message*/) {}

  // As leader.
  /// Null while it may go on.
  virtual const EventKind* reason_to_step_down() { return nullptr; }
  /// Whether it yields at once to a leader of a later term.
  virtual bool yields() const { return true; }
  /// It has not yielded, and a node of that term has answered it: messages pass both ways.
  virtual void contradicted() {}
  /// Whether no other node can lead yet.
  virtual bool lease_holds() const { return false; }
  /// Whether it still led at `asked`, which may take messages.
  virtual Task<bool> confirm(Time asked);
  /// Up to where in the log writes have the acknowledgements that they wait for.
  virtual Index acknowledged() const;
  /// False until the followers have been pointed at it.
  virtual bool has_linked_replicas() const { return true; }
  /// A follower has announced its clean stop.
  virtual void follower_leaves() {}

  // For obstacles (obstacles.cpp); see GroupMember.
  virtual Obstacle without_quorum(const Inquiry& inquiry) const;
  virtual Obstacle as_candidate(const Inquiry& inquiry) const;
  /// What keeps it from doing without a follower that does not acknowledge.
  virtual Obstacle keeps_standby(const Inquiry& /*inquiry*/) const { return {}; }
  /// How many followers a write waits for.
  virtual std::size_t acks() const;

  // A switchover (switchover.cpp).
  virtual Task<bool> can_hand_over();
  /// Whether a leader that keeps running learns of it in time.
  virtual bool pauses_writes() const { return true; }
  /// The leader has stepped down.
  virtual void release() {}
  /// The leader of `term` is gone, and this node is to succeed it.
  virtual void take_over(Term /*term*/) {}

 protected:
  LeaderFollower& node_;
};

/// The remedy of an Obstacle that waits for a lock. Patroni takes no ttl below 20 s.
inline std::string_view shorter_ttl(Duration ttl) {
  using std::chrono::seconds;
  return ttl >= seconds(20) && ttl < seconds(40) ? "\"20s\"" : "x0.5";
}

std::unique_ptr<FailoverProtocol> make_election(LeaderFollower& node);
std::unique_ptr<FailoverProtocol> make_lock(LeaderFollower& node);
std::unique_ptr<FailoverProtocol> make_sentinel(LeaderFollower& node);
std::unique_ptr<FailoverProtocol> make_cluster(LeaderFollower& node);

}  // namespace faultline::leader_follower
