// What a leader does during its term, however it came to lead (failover.hpp).
#include <algorithm>
#include <chrono>

#include "models/replication/leader_follower/leader_follower.hpp"

namespace faultline::leader_follower {

void LeaderFollower::adopt(Term term) {
  if (term <= this->term()) return;
  if (leading()) end_reign();
  leadership_.enter_term(term);
}

void LeaderFollower::begin_reign(const EventKind& election,
                                 const std::vector<EndpointId>* waited_for) {
  leadership_.become_leader();
  disk().member.set(true);
  disk().source = {};
  followers_.reset(waited_for);
  link_.early.clear();
  awaiting_sync_.clear();
  emit(election, term());
  if (replay_.queue().is_used()) replay_.inherit(writer_->applicable());
  // Entries of earlier terms count as committed only with one of this term behind them (Raft,
  // section 5.4.2), and only then does the leader know all that was committed: it begins with an
  // empty entry.
  append(Entry{});
  if (leading()) spawn(reign(term()));
  if (parameters_.available() && !handing_over_ && disk().orphans.size() > 0)
    spawn(hand_over_orphans());
}

Task<> LeaderFollower::reign(Term term) {
  if (!parameters_.elects()) group_.appointment().term = std::max(group_.appointment().term, term);
  while (leadership_.leads(term)) {
    if (const EventKind* reason =
            parameters_.fenced() ? failover_->reason_to_step_down() : nullptr) {
      emit(*reason);
      end_reign();
      failover_->watch_leader();
      co_return;
    }
    switchover_.begin_if_due();
    advance_commit();  // with fewer followers in reach, fewer are waited for
    broadcast_heartbeat();
    co_await sleep(parameters_.heartbeat);
    if (writer_->is_blocked()) co_await writer_->unblocked();
  }
}

void LeaderFollower::end_reign() {
  leadership_.step_down();
  link_.verified = 0;
  emit(EventKind::leader_stepped_down, term());
  failover_->watch_leader();
  commits_.give_up();
  applications_.give_up();
  followers_.cancel_confirmations();
  failover_->stepped_down();
}

/// A commit may wait for ever, but not what rests on a message that is sent once.
Duration LeaderFollower::call_timeout() const {
  return std::min<Duration>(parameters_.timeout, std::chrono::seconds(30));
}

Task<> LeaderFollower::persist_promises() {
  return write_through(durable_, parameters_.durability, sizeof(Term) + sizeof(std::uint32_t));
}

Task<Vote> LeaderFollower::on(EndpointId from, VoteRequest request) {
  return failover_->vote(from, request);
}

void LeaderFollower::on(EndpointId, const TakeOver& message) {
  if (!leading()) failover_->take_over(message.term);
}

// ---- two leaders meet (on_partition: availability) ----------------------------------------------

Standing LeaderFollower::standing() const {
  if (!leading()) return leadership_.hears_leader() ? link_.standing : Standing{};
  return followers_.standing();
}

/// Whether this node should change over to a leader that it does not follow.
bool LeaderFollower::outranked_by(const Reign& rival) const { return standing() < rival.standing; }

/// Goes on leading, in a term above the rival's.
void LeaderFollower::outbid(Term rival) {
  leadership_.claim_term(own_term_after(rival, context_.number(), nodes().size()));
  for (Follower& follower : followers_) {
    follower.probing = true;
    follower.in_snapshot = false;  // The task that awaits the answer belongs to the old term.
  }
  append(Entry{});
  spawn(reign(term()));
}

}  // namespace faultline::leader_follower
