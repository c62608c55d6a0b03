// What a router may rely on: the step at which the map is, and until when nobody is further.
//
// The map says "step 7" to a reader who asked at time t. It can be at step 8 a moment later; but
// who moves keys does not begin with a step before everybody knows of it, or before so much time
// has passed since it was written that nobody relies on an older one (a lease: Gray and Cheriton,
// "Leases: an efficient fault-tolerant mechanism for distributed file cache consistency", SOSP
// 1989). So an answer that a shard gave by step 7 counts if it came before t + lease.
#pragma once

#include <algorithm>

#include "models/partitioning/sharded/course.hpp"
#include "sim/core/time.hpp"

namespace faultline::sharded {

class MapLease {
 public:
  /// The map was at `step` when it was asked or later; whoever moves keys leaves us alone `until`.
  void read(Step step, Time until) {
    advance(step);
    until_ = std::max(until_, until);
  }
  /// Somebody says that it is at `step`. How long that holds is not known: as long as before.
  void advance(Step step) {
    if (step <= step_) return;
    previous_ = step_;
    previous_until_ = until_;
    step_ = step;
  }

  Step step() const { return step_; }
  /// Whether the map has ever been read.
  bool begun() const { return until_ != Time::min(); }
  bool valid(Time now) const { return now < until_; }
  /// Whether what a shard said by the map of `step` counts at `now`.
  bool held(Step step, Time now) const {
    return step == step_ ? valid(now) : step == previous_ && now < previous_until_;
  }

 private:
  Step step_ = 0;
  Time until_ = Time::min();
  Step previous_ = 0;
  Time previous_until_ = Time::min();
};

}  // namespace faultline::sharded
