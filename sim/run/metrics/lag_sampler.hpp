// Integrates the replication lag of a service's slowest follower over time.
//
// It samples on a schedule of its own, so the result does not depend on the interval of the time
// series. A follower that returns can lag by a minute for a few milliseconds. So while the lag is
// high, the steps start small after a fault's edge or a jump, and grow with the time since.
#pragma once

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>

#include "sim/core/event_queue.hpp"
#include "sim/model/service.hpp"
#include "sim/run/metrics/service_tally.hpp"
#include "sim/scenario/fault/timeline.hpp"

namespace faultline {

/// Must not move while it samples.
class LagSampler {
 public:
  LagSampler(EventQueue& queue, const Service& service) : queue_(&queue), service_(&service) {}

  /// Samples from now until just before `end`, when the next fault may strike.
  void start(Time end, Duration max_step) {
    last_at_ = changed_at_ = queue_->now();
    last_lag_.reset();
    until_ = end - closest;
    max_step_ = std::max(max_step, min_step);
    sample();
  }
  /// Stops, and returns what it has measured since start().
  LagTally take() {
    queue_->cancel(timer_);
    if (queue_->now() < until_) {  // the run was interrupted
      until_ = queue_->now();
      if (!last_lag_) last_lag_ = worst_lag();
      sample();
    }
    return std::exchange(tally_, {});
  }

 private:
  static constexpr Duration min_step = std::chrono::milliseconds(1);
  static constexpr Duration high_lag = std::chrono::milliseconds(100);
  static constexpr int steps_since_change = 8;

  /// None while no node follows another.
  std::optional<Duration> worst_lag() const {
    std::optional<Duration> worst;
    for (std::size_t number = 0; number < service_->size(); ++number) {
      const Node* node = service_->node(number);
      if (node == nullptr) continue;
      service_->world().running = service_->endpoint(number).id();
      worst = std::max(worst, node->gauges().replication_lag);
    }
    return worst;
  }

  void sample() {
    const Time now = queue_->now();
    const Duration step = now - std::exchange(last_at_, now);
    const std::optional<Duration> lag = worst_lag();
    // Lag grows by at most a second per second. A jump says nothing about the time before it.
    const bool jumped = lag > last_lag_.value_or(Duration::zero()) + step + high_lag;
    if (jumped) changed_at_ = now;
    if (last_lag_) {
      const Duration at_end = lag && !jumped ? *lag : *last_lag_;
      tally_.integral += seconds(*last_lag_ + at_end) / 2 * seconds(step);
      tally_.time += step;
    }
    if (lag) tally_.max = std::max(tally_.max, seconds(*lag));
    last_lag_ = lag;
    if (now >= until_) return;
    const Duration next =
        lag > high_lag ? std::clamp((now - changed_at_) / steps_since_change, min_step, max_step_)
                       : max_step_;
    const auto on_timer = [](void* self, std::uint64_t) {
      static_cast<LagSampler*>(self)->sample();
    };
    timer_ = queue_->timer(std::min(next, until_ - now), on_timer, this);
  }

  EventQueue* queue_;
  const Service* service_;
  TimerId timer_;
  Time until_{};
  Duration max_step_{0};
  Time changed_at_{};
  Time last_at_{};
  std::optional<Duration> last_lag_;
  LagTally tally_;
};

}  // namespace faultline
