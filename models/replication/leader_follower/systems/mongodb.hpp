// MongoDB's replica sets: what its elections add to the textbook's, and how secondaries pull the
// log.
#pragma once

#include <algorithm>
#include <chrono>
#include <optional>

#include "models/replication/leader_follower/election.hpp"
#include "models/replication/leader_follower/feedback.hpp"

namespace faultline::leader_follower {

inline constexpr EventKind sync_source_timed_out{"sync source timed out", "", true};

inline constexpr ObstacleKind winner_catches_up{
    "catch_up", "the elected {node} waited for a silent node's last writes",
    ObstacleKind::Stage::catch_up};
inline constexpr ObstacleKind handover_vetoed{
    "election", "an arbiter had vetoed the handover, so {service} waited for an election timeout",
    ObstacleKind::Stage::election};
inline constexpr ObstacleKind stuck_on_old_leader{
    "sync_source", "commits waited for {node}, which still tried to sync from the old primary"};

class MongoDbElection : public virtual Election {
 public:
  explicit MongoDbElection(const FailoverContext& context) : Election(context) {
    votes_after_restart_ |= parameters_.pull_replication;
    if (parameters_.pull_replication) connections.keep(nodes());
  }

 private:
  /// Its own next heartbeat to the primary is refused.
  bool knows_leader_dead() const override {
    const std::optional<EndpointId>& leader = leadership.leader();
    return parameters_.pull_replication && leader && connections.is_refused(*leader) &&
           now() > connections.closed_at(*leader) + parameters_.heartbeat;
  }

  /// A MongoDB member that shuts down casts no vote. An arbiter votes only for a higher priority
  /// than that of the primary that it still sees.
  bool refuses_handover(EndpointId candidate) const override {
    if (!parameters_.pull_replication) return false;
    if (group.own().has_data) return replica.is_terminating();
    return content() && !group.member(candidate).preferred;
  }

  void win(bool switchover) override {
    if (parameters_.catch_up_timeout > Duration::zero() && !switchover && leadership.term() > 1) {
      spawn(catch_up_and_lead(leadership.term()));
    } else {
      begin_reign(switchover);
    }
  }

  /// The winner takes no request before it knows every node's log, so that no write is rolled back
  /// that some node still has. Its heartbeats keep the others from standing meanwhile.
  Task<> catch_up_and_lead(Term term) {
    const std::uint64_t watch = ++watch_;
    won_at_ = watch;
    spawn(hold_office(term, watch));
    // Its heartbeat to a silent leader may still be in flight. If that has timed out, it sends
    // another.
    const Duration sent = from_seconds(random().uniform(0, seconds(parameters_.heartbeat)));
    const Time expiry = leadership.last_heard() + sent + parameters_.catch_up_timeout;
    const bool in_flight = expiry > now();
    co_await catch_up(group.peers(), in_flight
                                         ? std::max(expiry - now(), 4 * farthest_node(context_))
                                         : parameters_.catch_up_timeout);
    if (watch != watch_) co_return;
    if (leadership.term() == term) {
      begin_reign(false);
    } else {
      watch_leader();
    }
  }

  Task<> hold_office(Term term, std::uint64_t watch) {
    while (watch == watch_ && leadership.term() == term) {
      Reign reign;
      reign.term = term;
      reign.last = log().last();
      reign.sent = now();
      for (const EndpointId peer : group.peers()) tell(peer, Heartbeat{reign});
      co_await sleep(parameters_.heartbeat);
    }
  }

  Obstacle delay_of_election() const override {
    if (heir_in_ == leadership.term() && !leadership.leader() && parameters_.witnesses &&
        parameters_.pull_replication) {
      return {&handover_vetoed, "election_timeout_min", "x0.5"};
    }
    if (won_at_ != watch_) return {};
    return {&winner_catches_up, "catch_up_timeout", "\"2s\"", self()};
  }

  std::optional<std::uint64_t> won_at_;  ///< watch_, while it catches up as the winner
};

/// pull_replication: a MongoDB secondary fetches the log from its sync source, and reports its
/// position there. When that node goes silent, both calls have to time out before they go to the
/// new primary. Until the first has, the secondary acknowledges nothing; until the second has, only
/// its heartbeats carry its position.
class PullReplication final : public Feedback, FailoverContext {
 public:
  explicit PullReplication(const FailoverContext& context) : FailoverContext(context) {}

  void change_leader(EndpointId leader, Time heard) override {
    const EndpointId source = std::exchange(sync_source_, leader);
    if (source != no_endpoint && source != leader && reporting_ == Reporting::at_once &&
        group.own().has_data) {
      spawn(leave_sync_source(source, heard));
    }
  }
  bool counts(bool by_heartbeat) const override {
    return reporting_ >= (by_heartbeat ? Reporting::by_heartbeat : Reporting::at_once);
  }
  Obstacle obstacle() const override {
    if (reporting_ == Reporting::at_once) return {};
    return {&stuck_on_old_leader, "acks", "0", self()};
  }
  /// Where followers pull, the leader cannot ask them.
  bool confirms_by_commit() const override {
    return parameters_.lease == Duration::zero() &&
           followers.required_acks() >= group.members().majority_acks();
  }

 private:
  /// When a follower's acknowledgements count for a commit.
  enum class Reporting : std::uint8_t { nothing, by_heartbeat, at_once };

  // Each counts from the end of a long poll of half the election timeout.
  /// 5 s for the poll's answer, and 7 s for one more attempt.
  static constexpr Duration fetch_timeout = std::chrono::seconds(12);
  /// This is the timeout of replSetUpdatePosition.
  static constexpr Duration report_timeout = std::chrono::seconds(30);

  /// `heard`: when `source` last sent anything. Its answer, or a reset, ends both calls at once.
  Task<> leave_sync_source(EndpointId source, Time heard) {
    const Time polled = heard + parameters_.election_timeout_min / 2;
    bool answered = false;
    for (const Reporting stage : {Reporting::nothing, Reporting::by_heartbeat}) {
      reporting_ = stage;
      const Time until = polled + (stage == Reporting::nothing ? fetch_timeout : report_timeout);
      if (now() >= until) continue;
      while (!answered && now() < until) {
        const auto role =
            co_await call(source, Hello{}, std::min(parameters_.heartbeat, until - now()));
        answered = role.has_value();
      }
      const bool held_up =
          stage == Reporting::nothing && !leadership.leading() && group.members().acks() > 0;
      if (held_up && !answered) emit(sync_source_timed_out);
    }
    reporting_ = Reporting::at_once;
    if (leadership.leader() && !leadership.leading()) replica.report_progress();
  }

  EndpointId sync_source_ = no_endpoint;  ///< the leader that it followed last
  Reporting reporting_ = Reporting::at_once;
};

}  // namespace faultline::leader_follower
