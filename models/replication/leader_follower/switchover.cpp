#include "models/replication/leader_follower/switchover.hpp"

#include <cassert>
#include <chrono>
#include <utility>

#include "models/replication/leader_follower/leader_follower.hpp"

namespace faultline::leader_follower {

void Switchover::begin_shutdown() {
  if (stopping_) return;
  terminating_ = true;
  if (failover_.notices_shutdown()) prepare_restart();
}

void Switchover::prepare_restart() {
  stopping_ = true;
  if (leadership.leading() && !failover_.has_switchover()) {
    replica.end_reign();
  } else if (leadership.leading()) {
    begin_if_due();
  } else if (leadership.leader() && leadership.hears_leader()) {
    replica.report_progress();
  }
}

void Switchover::begin_if_due() {
  // The operator chooses the successor of a leader that it removes.
  if (!parameters_.elects() || switching_over_ || group.own().state == MemberState::leaving) return;
  successor_since_ = successor() == nullptr ? never : std::min(successor_since_, now());
  // A preferred node first has to stay for an election timeout.
  const Duration delay = replica.may_lead() ? parameters_.election_timeout_min : Duration::zero();
  if (successor_since_ > now() - delay) return;
  if (stopping_ || failover_.pauses_writes() || context_.service().roster.leader)
    return spawn(switch_over(leadership.term()));
  failover_.release({});
  tell(successor()->node, TakeOver{leadership.term()});
}

void Switchover::begin_for(EndpointId chosen) {
  if (switching_over_ || successor(chosen) == nullptr) return;
  if (!failover_.has_switchover()) return replica.end_reign();
  spawn(switch_over(leadership.term(), chosen));
}

bool Switchover::is_ready(const Follower& follower) const {
  return follower.contact >= followers.recently() && !follower.probing && !follower.in_snapshot &&
         follower.match >= leadership.reign_start() && !follower.leaving &&
         group.member(follower.node).may_lead;
}

/// A follower that should lead in place of this node, answers, and is not still catching up. Null
/// if there is none.
const Follower* Switchover::successor(std::optional<EndpointId> chosen) const {
  if (chosen) return is_ready(followers.at(*chosen)) ? &followers.at(*chosen) : nullptr;
  const bool fails_back = parameters_.failover == Failover::election &&
                          parameters_.preferred_leader && !group.own().preferred;
  if (replica.may_lead() && !fails_back) return nullptr;
  const auto rank = [this](const Follower& each) {
    return std::pair(group.member(each.node).preferred, each.match);
  };
  const Follower* best = nullptr;
  for (const Follower& each : followers) {
    if (is_ready(each) && (best == nullptr || rank(each) > rank(*best))) best = &each;
  }
  return best != nullptr && (!replica.may_lead() || group.member(best->node).preferred) ? best
                                                                                        : nullptr;
}

/// Refuses writes until a successor has them all, and then steps down: nothing is lost.
Task<> Switchover::switch_over(Term term, std::optional<EndpointId> chosen) {
  constexpr Duration poll_interval = std::chrono::milliseconds(5);
  assert(!switching_over_ && !draining_ && leadership.leads(term));
  switching_over_ = true;
  draining_ = co_await failover_.can_hand_over();
  const Time deadline = chosen ? never : now() + parameters_.election_timeout_min;
  while (draining_ && leadership.leads(term) && now() < deadline) {
    const Follower* const next = successor(chosen);
    if (next == nullptr) break;
    if (next->match == log().last() && replica.committed() == log().last()) {
      const EndpointId node = next->node;
      replica.end_reign();
      failover_.release(chosen);
      tell(node, TakeOver{term});
      break;
    }
    co_await sleep(poll_interval);
  }
  switching_over_ = draining_ = false;
}

}  // namespace faultline::leader_follower
