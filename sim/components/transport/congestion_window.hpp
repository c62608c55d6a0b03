// How many packets may be under way: slow start and congestion avoidance (Jacobson 1988), as
// NewReno has them (RFC 5681, RFC 6582), and QUIC by default (RFC 9002, section 7).
//
//   slow start      one more for each that is acknowledged: twice as many each round trip
//   avoidance       one more a round trip, from the threshold on
//   a loss          half as many, and that is the threshold
//   a timeout       a single one, and slow start up to half of what it was
//
// From this follow two closed forms. A transfer of s packets without loss takes log2(s / w + 1)
// round trips, rounded up, with an initial window of w (Cardwell, Savage and Anderson, "Modeling
// TCP latency", INFOCOM 2000). With a share p of packets lost, a long one has about 1.3 / sqrt(p)
// packets a round trip (Mathis, Semke, Mahdavi and Ott, "The macroscopic behavior of the TCP
// congestion avoidance algorithm", CCR 27(3), 1997): however fast the links are, distance and loss
// decide.
#pragma once

#include <algorithm>
#include <cstdint>

namespace faultline {

class CongestionWindow {
 public:
  explicit CongestionWindow(std::int64_t initial)
      : initial_(static_cast<double>(initial)), window_(initial_) {}

  /// Whole packets.
  std::size_t packets() const { return static_cast<std::size_t>(window_); }

  /// A packet has arrived, while as many were under way as may be.
  void acknowledged() {
    window_ = std::min(window_ + (window_ < threshold_ ? 1 : 1 / window_), receiver_takes);
  }
  /// Once for all that is lost within a round trip.
  void lost() { window_ = threshold_ = std::max(window_ / 2, 2.0); }
  void timed_out() {
    threshold_ = std::max(window_ / 2, 2.0);
    window_ = 1;
  }
  /// Nothing was sent for a while: who knows what the network is like now (RFC 5681, section 4.1).
  void rested() { window_ = std::min(window_, initial_); }
  /// For a connection whose past is unknown, but has had no loss.
  void open_fully() { window_ = receiver_takes; }
  /// Slow start ends at twice the most packets that were ever in flight.
  void limit_to_use(std::size_t max_in_flight) {
    window_ = std::min(window_, std::max(initial_, 2 * static_cast<double>(max_in_flight)));
  }

 private:
  /// What a receiver has room for, 3 MB: Linux' default.
  static constexpr double receiver_takes = 2048;
  double initial_;
  double window_;
  double threshold_ = receiver_takes;
};

}  // namespace faultline
