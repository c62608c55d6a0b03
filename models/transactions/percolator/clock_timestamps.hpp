// Timestamps from a node's own clock, of which it is known how wrong it can be
// (components/clocks/bounded_clock.hpp). No other node has the same ones.
#pragma once

#include <algorithm>
#include <cstdint>

#include "models/transactions/percolator/messages.hpp"
#include "sim/components/clocks/bounded_clock.hpp"

namespace faultline::percolator {

class ClockTimestamps {
 public:
  ClockTimestamps(const Context& context, Duration uncertainty)
      : clock_(context, uncertainty), uncertainty_(uncertainty), node_(context.number()) {}

  /// Certainly not past, and later than `after` and all that this node has had.
  Timestamp next(Timestamp after = no_timestamp) {
    const std::uint64_t now = ticks(clock_.now().latest) + 1;
    last_ = std::max({now, last_ + 1, (after >> node_bits) + 1});
    return last_ << node_bits | node_;
  }
  /// How long to wait until it is certainly past.
  Duration until_past(Timestamp timestamp) const {
    return clock_.until_after(before_all +
                              tick * static_cast<std::int64_t>(timestamp >> node_bits));
  }
  /// No clock that keeps its bounds has given a later one by now.
  Timestamp latest_anywhere() const {
    return (ticks(clock_.now().latest + 2 * uncertainty_) + 1) << node_bits;
  }

 private:
  static constexpr unsigned node_bits = 20;
  static constexpr Duration tick = std::chrono::microseconds(1);
  /// Clocks may be slow when the run begins.
  static constexpr Time before_all = Time{} - std::chrono::hours(24);

  static std::uint64_t ticks(Time moment) {
    return static_cast<std::uint64_t>((moment - before_all) / tick);
  }

  BoundedClock clock_;
  Duration uncertainty_;
  std::uint64_t node_;
  std::uint64_t last_ = 0;
};

}  // namespace faultline::percolator
