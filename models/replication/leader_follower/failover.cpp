// failover: none. The first leader leads until an operator appoints another.
#include "models/replication/leader_follower/failover.hpp"

#include "models/replication/leader_follower/leader_follower.hpp"

namespace faultline::leader_follower {

namespace {
constexpr ObstacleKind no_failover{"no_failover",
                                   "the leader {node} was {state}, and {service} has no failover"};
constexpr ObstacleKind keeps_quorum{"leader_unreachable",
                                    "{clients} could not reach the leader {node}, which remained "
                                    "leader, as too few voters had lost it"};
}  // namespace

void FailoverProtocol::join(bool) {
  if (group.appointment().leader != self()) return;
  leadership.claim_term(leadership.term() + 1);
  replica.begin_reign(EventKind::leader_appointed, nullptr);
}

void FailoverProtocol::members_changed() {
  if (!leadership.leading()) return;
  const bool only_voters =
      parameters_.failover == Failover::election && group.members().acks() < group.voters().size();
  for (Follower& each : followers) {
    const Member& member = group.member(each.node);
    each.waited_for = member.acknowledges() && (member.votes || !only_voters);
  }
}

void FailoverProtocol::release(std::optional<EndpointId> chosen) {
  if (chosen && !parameters_.elects()) group.appointment().leader = *chosen;
}

void FailoverProtocol::take_over(Term) {
  if (group.appointment().leader == self()) take_office(elected_in_switchover);
}

bool FailoverProtocol::promote_by_hand() {
  if (recovery.has_its_log()) take_office(promoted_by_hand);
  return true;
}

void FailoverProtocol::take_office(const EventKind& election) {
  group.appointment().leader = self();
  replica.adopt(std::max(group.appointment().term, leadership.term()) + 1);
  replica.begin_reign(election, nullptr);
}

Task<Vote> FailoverProtocol::vote(EndpointId, VoteRequest) {
  co_return Vote{leadership.term(), false};
}
Task<bool> FailoverProtocol::confirm(Time) { co_return lease_holds(); }
Task<bool> FailoverProtocol::can_hand_over() { co_return true; }

Index FailoverProtocol::acknowledged() const {
  return followers.acknowledged_by(followers.required_acks());
}

Obstacle FailoverProtocol::without_quorum(const Inquiry&) const { return {}; }
Obstacle FailoverProtocol::as_candidate(const Inquiry&) const {
  return {&no_failover, "failover", "\"election\"", group.appointment().leader};
}
std::size_t FailoverProtocol::acks() const { return followers.required_acks(); }

Obstacle FailoverProtocol::reword(Obstacle found) const {
  if (found.kind == &obstacles::leader_unreachable && parameters_.elects())
    found.kind = &keeps_quorum;
  return found;
}

const FailoverProtocol* FailoverProtocol::peer(const Inquiry& inquiry, EndpointId node) {
  const auto* other = static_cast<const LeaderFollower*>(inquiry.world.endpoint(node).node());
  return other != nullptr ? &other->failover() : nullptr;
}

void FailoverProtocol::report_empty_leader() {
  if (group.peers().empty() || parameters_.resync != Resync::always) return;
  emit(disk().has_first_rows ? resumed_from_snapshot : resumed_empty);
}

}  // namespace faultline::leader_follower
