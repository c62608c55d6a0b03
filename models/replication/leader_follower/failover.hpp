// How a node comes to lead, and when it has to stop: its part in one of the ways of failing over.
//
// The base class is `failover: none`, and election.hpp has the textbook's election. A real system's
// protocol is one more subclass, in a file of its own under systems/, which systems.cpp chooses by
// a parameter. That file declares its own messages too: one with `using Handler = Mine` goes to
// Mine::on().
#pragma once

#include "models/replication/leader_follower/events.hpp"
#include "models/replication/leader_follower/failover_context.hpp"

namespace faultline::leader_follower {

inline constexpr ObstacleKind silent_standby{
    "silent_replica", "commits waited for the synchronous standby {node}, which was {state}"};

class FailoverProtocol : public FailoverContext {
 public:
  explicit FailoverProtocol(const FailoverContext& context) : FailoverContext(context) {}
  FailoverProtocol(const FailoverProtocol&) = delete;
  FailoverProtocol& operator=(const FailoverProtocol&) = delete;
  virtual ~FailoverProtocol() = default;

  /// The node's process has started. After a restart it has forgotten what it promised.
  virtual void started(bool /*first_boot*/) {}
  /// The node has started, and knows its term.
  virtual void join(bool first_boot);
  /// The process is about to end, on a host that stays up.
  virtual void process_ends() {}
  /// The node has a new leader, or none.
  virtual void watch_leader() {}
  /// False while the node is still configured as a leader, though it is none, or while it is shut
  /// out for its stalled disk.
  virtual bool may_follow() const { return true; }
  virtual Task<Vote> vote(EndpointId candidate, VoteRequest request);
  /// Why the node answers no request at all, if so.
  const Obstacle& refusal() const { return refusal_; }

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
  /// More of its log has reached its own disk.
  virtual void log_written() {}
  /// Up to where in the log writes have the acknowledgements that they wait for.
  virtual Index acknowledged() const;
  /// False until the followers have been pointed at it.
  virtual bool has_linked_replicas() const { return true; }
  /// A follower has announced its clean stop.
  virtual void follower_leaves() {}
  virtual void stepped_down() {}
  /// A node has begun or finished joining or leaving. A leader chooses anew which acks to wait for.
  virtual void members_changed();

  // For obstacles (obstacles.cpp); see GroupMember.
  virtual Obstacle without_quorum(const Inquiry& inquiry) const;
  virtual Obstacle as_candidate(const Inquiry& inquiry) const;
  /// The group's obstacle in this protocol's words.
  virtual Obstacle reword(Obstacle found) const;
  /// Why writes wait for `silent` in particular, while `reached` other followers answer.
  virtual Obstacle missing_standby(const Inquiry& /*inquiry*/, EndpointId /*silent*/,
                                   std::size_t /*reached*/) const {
    return {};
  }
  /// What keeps it from doing without a follower that does not acknowledge.
  virtual Obstacle delay_of_standby_change(const Inquiry& /*inquiry*/) const { return {}; }
  /// How many followers a write waits for.
  virtual std::size_t acks() const;

  // A switchover (switchover.hpp).
  /// Whether it learns of a clean stop that no operator has announced.
  virtual bool notices_shutdown() const { return true; }
  /// Whether a leader that stops chooses its successor.
  virtual bool has_switchover() const { return true; }
  virtual Task<bool> can_hand_over();
  /// Whether a leader that keeps running learns of it in time.
  virtual bool pauses_writes() const { return true; }
  /// The leader has stepped down, in favour of `chosen` if an operator has named that node.
  virtual void release(std::optional<EndpointId> chosen);
  /// The leader of `term` is gone, and this node is to succeed it.
  virtual void take_over(Term term);
  /// See Operable::promote().
  virtual bool promote_by_hand();

 protected:
  /// The protocol at another node; null if that is down. Only obstacles may look at it.
  static const FailoverProtocol* peer(const Inquiry& inquiry, EndpointId node);
  void report_empty_leader();

  Obstacle refusal_;

 private:
  void take_office(const EventKind& election);
};

}  // namespace faultline::leader_follower
