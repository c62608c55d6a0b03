// Finds the periods in which too many operations were bad: failed, slow or stale.
//
// It is Page's CUSUM. A period begins with a bad operation, and ends where the excess of bad ones
// over a tolerated share peaks, once the calm after that peak is too long to be chance.
#pragma once

#include <algorithm>
#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "sim/core/time.hpp"

namespace faultline {

struct BadStretch {
  Time from{};  ///< the first bad operation
  Time to{};    ///< the last
  std::uint64_t operations = 0;
  std::uint64_t affected = 0;
  double excess = 0;     ///< This many more operations were affected than is tolerated.
  bool ongoing = false;  ///< too few operations followed to tell that it is over

  double share() const { return static_cast<double>(affected) / static_cast<double>(operations); }
};

class StretchFinder {
 public:
  /// A calm shorter than `min_gap` does not end a bad period.
  StretchFinder(double tolerated, Duration min_gap) : tolerated_(tolerated), min_gap_(min_gap) {}

  /// Operations come in order of time.
  void add(Time at, bool bad) {
    if (bad || operations_ > 0) step(at, bad);
  }
  /// Whether an operation that is not bad changes nothing.
  bool is_idle() const { return operations_ == 0; }
  /// In order of time. `elections` are the times at which nodes began to lead.
  std::vector<BadStretch> finish(std::span<const Time> elections = {}) && {
    if (operations_ > 0)
      stretches_.back().ongoing = !calm_is_certain() && !ended_by_failover(elections);
    return std::move(stretches_);
  }

 private:
  void step(Time at, bool bad) {
    if (operations_++ == 0) stretches_.push_back({at, at});
    if (bad) ++affected_;
    last_ = at;
    BadStretch& open = stretches_.back();
    const double excess =
        static_cast<double>(affected_) - tolerated_ * static_cast<double>(operations_);
    if (excess > open.excess || operations_ == 1) {
      open = {open.from, at, operations_, affected_, excess};
    } else if (excess <= 0 || (at - open.to >= min_gap_ && calm_is_certain())) {
      operations_ = affected_ = 0;
    }
  }
  /// Whether several more operations would have been bad by now, had the bad period gone on.
  bool calm_is_certain() const {
    const BadStretch& open = stretches_.back();
    return open.share() * static_cast<double>(operations_ - open.operations) >=
           5 + 2 * static_cast<double>(affected_ - open.affected);
  }
  /// Few of a small workload's requests meet a lost shard, so its calm alone proves little. It is
  /// enough if the calm began with a new leader, and has lasted.
  bool ended_by_failover(std::span<const Time> elections) const {
    constexpr Duration time_to_find_leader = std::chrono::seconds(5);
    const BadStretch& open = stretches_.back();
    return affected_ == open.affected && last_ - open.to >= time_to_find_leader &&
           std::ranges::any_of(elections, [&](Time at) {
             return at >= std::max(open.from, open.to - time_to_find_leader) && at < last_;
           });
  }

  double tolerated_;
  Duration min_gap_;
  std::uint64_t operations_ = 0;  ///< It counts within the open period, and is 0 if none is open.
  std::uint64_t affected_ = 0;
  Time last_{};
  std::vector<BadStretch> stretches_;
};

}  // namespace faultline
