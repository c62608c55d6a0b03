// A restarted server has caught up once it has committed all that the leader had when they met.
#pragma once

#include <cassert>
#include <optional>

#include "models/replication/raft/log.hpp"

namespace faultline::raft {

class CatchUp {
 public:
  bool in_progress() const { return in_progress_; }
  bool is_reached_by(Index committed) const { return goal_ && committed >= *goal_; }

  void begin() { in_progress_ = true; }
  void meet_leader(Index leader_last) {
    if (in_progress_ && !goal_) goal_ = leader_last;
  }
  void count(std::uint64_t entries) { entries_ += entries; }
  /// Returns the number of entries received since the restart.
  std::uint64_t finish() {
    assert(in_progress_ && goal_);
    in_progress_ = false;
    goal_.reset();
    return entries_;
  }

 private:
  bool in_progress_ = false;
  std::optional<Index> goal_;
  std::uint64_t entries_ = 0;
};

}  // namespace faultline::raft
