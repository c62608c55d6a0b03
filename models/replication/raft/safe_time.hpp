// The two times on which reads at a timestamp rest (reads.cpp). Neither ever goes back.
#pragma once

#include <algorithm>
#include <cassert>

#include "sim/components/replication/waiting.hpp"

namespace faultline::raft {

class SafeTime {
 public:
  /// This server knows all entries with timestamps up to here.
  Time known() const { return known_; }
  void advance(Time moment) {
    known_ = std::max(known_, moment);
    readers_.reached(known_);
  }
  auto until(Endpoint& endpoint, Time moment, Duration timeout) {
    assert(known_ < moment);
    return readers_.until(endpoint, moment, timeout);
  }

  /// As leader, it has told others that no new entry gets a timestamp up to here.
  Time promised() const { return promised_; }
  void promise(Time moment) { promised_ = std::max(promised_, moment); }

 private:
  Time known_ = Time::min();
  Time promised_ = Time::min();
  WaitingLine<Time> readers_;
};

}  // namespace faultline::raft
