// How long to wait for an acknowledgement before a packet counts as lost, if no later one tells
// sooner: from the round trips seen so far and how much they vary (RFC 6298; Jacobson 1988).
//
// The RFC wants a second at least. TCP on Linux adds at least 200 ms to the mean round trip, QUIC
// 25 ms (RFC 9002, section 6.2): that is what a lost answer of a single packet costs.
#pragma once

#include <algorithm>
#include <chrono>

#include "sim/core/time.hpp"

namespace faultline {

class RetransmissionTimeout {
 public:
  /// `least`: what is added at least to the mean round trip.
  explicit RetransmissionTimeout(Duration least, Duration max = std::chrono::seconds(60))
      : longest(max), least_(least) {}

  Duration round_trip() const { return mean_; }

  Duration value() const { return std::min(value_ * backoff_, longest); }
  void measured(Duration round_trip) {
    if (mean_ == Duration::zero()) {
      mean_ = round_trip;
      deviation_ = round_trip / 2;
    } else {
      deviation_ += (std::chrono::abs(mean_ - round_trip) - deviation_) / 4;
      mean_ += (round_trip - mean_) / 8;
    }
    value_ = mean_ + std::max(4 * deviation_, least_);
    backoff_ = 1;
  }
  /// It was waited for in vain: twice as long next time.
  void expired() {
    if (value() < longest) backoff_ *= 2;
  }

 private:
  Duration longest;
  Duration least_;
  Duration mean_{0};
  Duration deviation_{0};
  Duration value_ = std::chrono::seconds(1);  ///< before anything is known
  int backoff_ = 1;
};

}  // namespace faultline
