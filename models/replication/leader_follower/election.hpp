// failover: election. Timeouts, votes, and the lease that rests on the voters' promises.
#pragma once

#include <algorithm>
#include <chrono>
#include <utility>

#include "models/replication/leader_follower/leader_follower.hpp"
#include "sim/model/leader_events.hpp"

namespace faultline::leader_follower {

class Election : public FailoverProtocol {
 public:
  using FailoverProtocol::FailoverProtocol;

  void started(bool first_boot) override {
    if (!first_boot) wait_out_lease();
  }

  void join(bool first_boot) override {
    if (first_boot && parameters_.initial.has_leader && !parameters_.available()) {
      resume_first_term();
    } else if (first_boot && group.first_leader() == self()) {
      spawn(campaign(false));
    } else {
      watch_leader();
    }
  }

  /// Draws a new election timeout. As long as the same leader is heard from, each message restarts
  /// the wait but keeps the draw.
  void watch_leader() override {
    const auto [low, high] = next_timeouts();
    spawn(watch(++watch_, from_seconds(random().uniform(seconds(low), seconds(high)))));
  }

  Task<Vote> vote(EndpointId from, VoteRequest request) override {
    const bool satisfied = request.switchover ? refuses_handover(from) : content();
    const bool willing = !satisfied && would_vote(request);
    const bool is_better = !satisfied && !leadership.leading() && request.end < log().end();
    if (is_better) meet_outdated_candidate();
    if (request.trial)
      co_return Vote{leadership.term(), willing && request.term > leadership.term()};
    if (request.term > leadership.term() && !satisfied && !recovery.recovering())
      replica.adopt(request.term);
    if (!willing || request.term != leadership.term() || leadership.leading() ||
        !leadership.can_vote_for(from)) {
      co_return Vote{leadership.term(), false};
    }
    leadership.vote_for(from);
    watch_leader();
    co_await replica.persist_promises();
    co_return Vote{request.term, true};
  }

  const EventKind* reason_to_step_down() override {
    return lost_majority() ? &quorum_lost : nullptr;
  }

  bool lease_holds() const override {
    Duration usable = usable_lease(*parameters_.lease, parameters_.clock_drift);
    // The flaw: trusts every clock.
    if (flawed(Flaw::overlong_lease)) usable = *parameters_.lease;
    return now() < followers.majority_contact() + usable;
  }

  Task<bool> confirm(Time asked) override {
    if (lease_holds() || followers.majority_contact() >= asked) co_return true;
    replica.broadcast_heartbeat();
    co_return co_await followers.confirmation(asked);
  }

  void take_over(Term term) override {
    if (term == leadership.term()) spawn(campaign(true));
  }

  bool promote_by_hand() override { return false; }

  Obstacle without_quorum(const Inquiry& inquiry) const override {
    if (parameters_.available()) return {};
    const auto votes = std::ranges::count_if(group.voters(), [&](EndpointId each) {
      const FailoverProtocol* voter = peer(inquiry, each);
      return inquiry.reaches(self(), each) &&
             (leadership.leading() || voter->recovery.has_its_log());
    });
    return unless_majority(static_cast<std::size_t>(votes), group.voters().size());
  }

  Obstacle as_candidate(const Inquiry& inquiry) const override {
    if (const Obstacle stall = stalled_majority(inquiry)) return stall;
    if (const Obstacle own = delay_of_election()) return own;
    const auto have_noticed = std::ranges::count_if(group.voters(), [&](EndpointId each) {
      const FailoverProtocol* voter = peer(inquiry, each);
      return voter != nullptr && !voter->leadership.hears_leader();
    });
    const bool can_win = parameters_.available() || 2 * have_noticed > std::ssize(group.voters());
    return stage_of_election(!leadership.leader() && can_win);
  }

 protected:
  // ---- where real systems differ ----------------------------------------------------------------

  /// The range of the next election timeout.
  virtual std::pair<Duration, Duration> next_timeouts() {
    return {parameters_.election_timeout_min, parameters_.election_timeout_max};
  }
  virtual Duration min_timeout() const { return parameters_.election_timeout_min; }
  virtual void meet_outdated_candidate() {}
  virtual bool knows_leader_dead() const { return false; }
  virtual bool refuses_handover(EndpointId /*candidate*/) const { return false; }
  /// A majority has voted for this node.
  virtual void win(bool switchover) { begin_reign(switchover); }
  virtual Obstacle delay_of_election() const { return {}; }

  // ---- standing for election --------------------------------------------------------------------

  /// The first election was held before the run.
  void resume_first_term() {
    Reign reign;
    reign.term = 1;
    reign.sent = Time::min();
    replica.adopt(reign.term);
    leadership.vote_for(group.first_leader());
    durable_.made_stable(durable_.position());
    if (group.first_leader() != self()) {
      replica.follow(group.first_leader(), reign);
      return;
    }
    begin_reign(false);
    for (Follower& each : followers) each.contact = now();
  }

  Task<> watch(std::uint64_t watch, Duration patience) {
    Time heard = now();
    for (;;) {
      const Duration left = heard + patience - now();
      if (left <= Duration::zero()) break;
      co_await sleep(left);
      if (watch != watch_) co_return;
      heard = std::max(heard, leadership.last_heard());
    }
    co_await campaign(false);
  }

  /// A vote has to be on disk, so an election needs a majority whose disks work.
  Obstacle stalled_majority(const Inquiry& inquiry) const {
    if (parameters_.available()) return {};
    Obstacle stall;
    std::size_t working = 0;
    for (const EndpointId each : group.voters()) {
      if (!inquiry.reaches(self(), each)) continue;
      const FailoverProtocol* voter = peer(inquiry, each);
      if (const Obstacle own = voter->replica.disk_stall(inquiry)) {
        stall = own;
      } else {
        ++working;
      }
    }
    return working < majority(group.voters().size()) ? stall : Obstacle{};
  }

  Task<> campaign(bool switchover) {
    if (leadership.leading()) co_return;
    watch_leader();  // It tries again if no node wins.
    if (!may_vote(switchover) || !replica.may_lead()) co_return;
    leadership.set_leader(std::nullopt);
    if (parameters_.available()) {
      const Term term = own_term_after(leadership.term(), context_.number(), nodes().size());
      if (co_await win_side(term, switchover)) begin_reign(switchover);
      co_return;
    }
    if (!switchover) {
      if (!co_await prepare_campaign()) co_return;
    }
    replica.adopt(leadership.term() + 1);
    if (switchover) heir_in_ = leadership.term();
    leadership.become_candidate();
    leadership.vote_for(self());
    if (!co_await win_majority({leadership.term(), log().end(), false, switchover})) co_return;
    win(switchover);
  }

  /// Returns whether to begin a term.
  Task<bool> prepare_campaign() {
    const std::uint64_t watch = watch_;
    // A voter that may not lead would otherwise refuse every candidate that is behind it, for ever.
    if ((parameters_.promote_in || !context_.service().roster.is_fixed()) &&
        leadership.term() > 0) {
      std::vector<EndpointId> sources = other_voters();
      std::erase_if(sources, [this](EndpointId each) { return group.member(each).may_lead; });
      co_await catch_up(std::move(sources), short_wait());
      if (watch != watch_) co_return false;
    }
    if (!parameters_.pre_vote) co_return true;
    for (Term asked = 0;
         watch == watch_ && asked <= leadership.term();) {  // again, in a later term
      asked = leadership.term() + 1;
      if (co_await win_majority({asked, log().end(), true})) co_return true;
    }
    co_return false;
  }

  /// True if a majority votes for this node. A trial binds no voter: a node that is cut off would
  /// otherwise run up its term and depose a good leader on its return.
  Task<bool> win_majority(VoteRequest request) {
    const std::uint64_t watch = watch_;
    if (!request.trial) co_await replica.persist_promises();
    if (watch != watch_) co_return false;
    auto votes = ask(other_voters(), request);
    // A pre-vote raises no term, so it must learn of a later one in time, even if some stay silent.
    const Duration soon = short_wait();
    bool won = co_await votes.until(other_votes_needed(), soon);
    const auto is_later = [this](const auto& each) { return each.reply.term > leadership.term(); };
    if (!won && !(request.trial && std::any_of(votes.begin(), votes.end(), is_later))) {
      won = co_await votes.until(other_votes_needed(), parameters_.election_timeout_max - soon);
    }
    if (watch != watch_) co_return false;  // another election has begun, or a leader was heard
    for (const auto& [voter, vote] : votes) replica.adopt(vote.term);
    const Term expected = request.trial ? request.term - 1 : request.term;
    co_return leadership.term() == expected ? won : false;
  }

  /// True if all nodes that answer agree, however few they are.
  Task<bool> win_side(Term term, bool switchover) {
    replica.adopt(term);
    leadership.become_candidate();
    const std::uint64_t watch = watch_;
    auto votes = ask(group.peers(), VoteRequest{term, log().end(), false, switchover});
    co_await votes.all(parameters_.election_timeout_min);
    if (watch != watch_ || leadership.term() != term) co_return false;
    co_return votes.accepted() == votes.size();
  }

  virtual void begin_reign(bool switchover) {
    ++watch_;
    heir_in_.reset();
    // Only what a majority of the voters has survives an election.
    std::vector<EndpointId> replicas = other_voters();
    std::erase_if(replicas, [this](EndpointId each) { return !group.member(each).has_data; });
    const bool enough = group.members().acks() <= replicas.size();
    replica.begin_reign(switchover ? elected_in_switchover : EventKind::leader_elected,
                        enough ? &replicas : nullptr);
  }

  std::vector<EndpointId> other_voters() const {
    std::vector<EndpointId> others = group.voters();
    std::erase(others, self());
    return others;
  }
  /// Enough for an answer, and well before the next election timeout.
  Duration short_wait() const { return std::min(poll_timeout(), min_timeout() / 2); }
  std::size_t other_votes_needed() const { return majority(group.voters().size()) - 1; }

  // ---- catching up ------------------------------------------------------------------------------

  /// Takes over the newest log of `peers`. That is safe, since the newer log would win every vote
  /// that this one does.
  Task<> catch_up(std::vector<EndpointId> peers, Duration timeout) {
    const Position end = log().end();
    const std::uint64_t watch = watch_;
    auto tails = ask(peers, FetchTail(end, log().epochs()));
    co_await tails.until(peers.size(), timeout);
    const auto newest = std::max_element(tails.begin(), tails.end(), [](auto& one, auto& other) {
      return one.reply.end < other.reply.end;
    });
    if (watch == watch_ && log().end() == end && newest != tails.end()) {
      replica.take_tail(newest->reply);
    }
  }

  // ---- voting -----------------------------------------------------------------------------------

  /// Not before a restarted node has waited out what it may have promised, nor with a memory gap.
  /// In a switchover, the leader has released it from its promise.
  bool may_vote(bool switchover) const {
    return (promises_kept_ || switchover) && recovery.has_its_log();
  }

  /// The leader may still count on this node.
  void wait_out_lease() {
    const bool needs_lease =
        *parameters_.lease > Duration::zero() && parameters_.read_uncommitted != true;
    if (needs_lease || !votes_after_restart_) spawn(keep_promises());
  }

  Task<> keep_promises() {
    promises_kept_ = false;
    co_await sleep(parameters_.election_timeout_min);
    promises_kept_ = true;
  }

  /// A node that hears the leader does not help to depose it. The lease relies on that.
  bool content() const {
    if (knows_leader_dead()) return false;
    return leadership.leading() ? parameters_.available() || !lost_majority()
                                : leadership.hears_leader();
  }

  bool would_vote(const VoteRequest& request) const {
    if (!may_vote(request.switchover) || request.term < leadership.term()) return false;
    if (flawed(Flaw::votes_for_any_log)) return true;  // The flaw accepts any log.
    return request.end >= log().end();
  }

  bool lost_majority() const {
    return now() >= std::max(followers.majority_contact(), leadership.reign_began()) +
                        parameters_.election_timeout_min;
  }

  std::uint64_t watch_ = 0;      ///< A timer that began under an older number does nothing.
  std::optional<Term> heir_in_;  ///< a term for which it stood in a switchover, and has not won
  bool promises_kept_ = true;    ///< false for a while after a restart
  /// A restarted node has promised nothing, unless consistent reads rest on a lease.
  bool votes_after_restart_ = false;
};

}  // namespace faultline::leader_follower
