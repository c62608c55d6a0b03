// What Redis Sentinel adds to a plain monitor (monitor.hpp).
#pragma once

#include <algorithm>
#include <chrono>

#include "models/replication/leader_follower/systems/monitor.hpp"

namespace faultline::leader_follower {

inline constexpr ObstacleKind long_disconnected{
    "no_candidate", "{node} had been without its master for too long to be promoted",
    ObstacleKind::Stage::refused};

class RedisSentinel final : public FailoverMonitor {
 public:
  using FailoverMonitor::FailoverMonitor;

  /// A replaced Redis master starts as a master, and follows no node until it is converted. The
  /// sentinels list it as a replica meanwhile, so it gets reads but no writes.
  void started(bool first_boot) override {
    FailoverMonitor::started(first_boot);
    if (!first_boot && durable_.was_leader && config_.holder != self())
      converted_at_ = now() + info_period;
  }

  bool may_follow() const override { return now() >= converted_at_; }
  bool has_linked_replicas() const override { return now() >= replicas_linked_at_; }

  /// SENTINEL FAILOVER promotes a replica as if the master were down.
  bool pauses_writes() const override { return false; }

 private:
  /// Redis's repl-timeout: when a replica finds a silent link down.
  static constexpr Duration link_timeout = std::chrono::seconds(60);
  /// A sentinel announces a promoted replica at once, but points the other replicas at it only on
  /// the next tick of its timer.
  static constexpr Duration timer_period = std::chrono::milliseconds(100);

  void link_replicas() override {
    if (parameters_.min_replicas_to_write > 0) {
      replicas_linked_at_ = now() + from_seconds(random().uniform(0, seconds(timer_period)));
    }
  }

  /// A replica that has had no link since its start reports no such time.
  Duration link_down_for() const override {
    if (leadership.last_heard() == Time::min()) return Duration::zero();
    const Duration timed_out = now() - leadership.last_heard() - link_timeout;
    if (!connections.is_refused(config_.holder)) return timed_out;
    return std::max(timed_out, now() - connections.closed_at(config_.holder));
  }

  /// Redis passes over a replica whose link went down over ten times down-after before this
  /// sentinel found the master down. Precondition: it does.
  const ObstacleKind* objection(const SentinelView& view) const override {
    const Duration limit = now() - *watch_.unanswered_since + 9 * parameters_.election_timeout_min;
    return view.link_down > limit ? &long_disconnected : nullptr;
  }

  Time converted_at_ = Time::min();
  Time replicas_linked_at_ = Time::min();
};

}  // namespace faultline::leader_follower
