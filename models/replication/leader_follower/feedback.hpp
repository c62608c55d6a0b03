// How followers report their progress. In the textbook the leader pushes its log, and each
// acknowledgement counts at once.
#pragma once

#include "sim/model/obstacle.hpp"

namespace faultline::leader_follower {

struct Feedback {
  virtual ~Feedback() = default;
  /// This node follows a new leader. It last heard the one before at `heard`.
  virtual void change_leader(EndpointId /*leader*/, Time /*heard*/) {}
  /// Whether its acknowledgement counts for a commit now.
  virtual bool counts(bool /*by_heartbeat*/) const { return true; }
  /// Why it does not.
  virtual Obstacle obstacle() const { return {}; }
  /// Whether a leader has to commit an empty entry to learn that it still leads.
  virtual bool confirms_by_commit() const { return false; }
};

}  // namespace faultline::leader_follower
