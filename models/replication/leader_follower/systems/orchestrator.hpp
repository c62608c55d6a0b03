// What Orchestrator, MySQL's failover tool, adds to a plain monitor (monitor.hpp): it asks the
// replicas whether they have lost their source too (replicas_confirm), and it promotes a replica
// without waiting for its relay log (discard_backlog).
#pragma once

#include <algorithm>
#include <chrono>

#include "models/replication/leader_follower/failover_context.hpp"
#include "models/replication/leader_follower/systems/coordinator.hpp"

namespace faultline::leader_follower {

inline constexpr ObstacleKind still_followed{
    "leader_unreachable",
    "{clients} could not reach the leader {node}, which was not "
    "replaced, as a replica still heard it",
    ObstacleKind::Stage::catch_up};

class Orchestrator : FailoverContext {
 public:
  Orchestrator(const FailoverContext& context, const LeaderLock& config)
      : FailoverContext(context), config_(config) {}

  /// Replicas need their timeout only for a silent leader. That a process has closed its
  /// connections shows in the next poll.
  Duration down_after() const {
    const bool is_closed =
        parameters_.replicas_confirm == true && connections.is_refused(config_.holder);
    return std::min(parameters_.election_timeout_min, is_closed ? poll_period : Duration::max());
  }

  void poll_silent_leader() {
    if (parameters_.replicas_confirm == true && down_after() > poll_period)
      connections.probe(config_.holder);
  }

  /// Whether this replica still hears the leader of that term.
  bool vetoes(Term term) const {
    return parameters_.replicas_confirm == true && group.own().has_data &&
           leadership.term() == term && now() < leadership.last_heard() + down_after();
  }

  void prepare_promotion() {
    if (parameters_.discard_backlog == true) replica.discard_backlog();
  }

  Obstacle obstacle(const Inquiry& inquiry) const {
    const auto hears_it = [&](EndpointId each) {
      return each != config_.holder && group.member(each).has_data &&
             inquiry.reaches(self(), each) && inquiry.reaches(each, config_.holder);
    };
    if (parameters_.replicas_confirm == true && !inquiry.reaches(inquiry.client, config_.holder) &&
        std::ranges::any_of(nodes(), hears_it))
      return {&still_followed, "replicas_confirm", "false", config_.holder};
    return {};
  }

 private:
  /// Orchestrator's InstancePollSeconds.
  static constexpr Duration poll_period = std::chrono::seconds(5);

  const LeaderLock& config_;
};

}  // namespace faultline::leader_follower
