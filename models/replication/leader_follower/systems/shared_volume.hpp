// shared_storage: the log is on a volume that all nodes use, as in Amazon Aurora.
//
// The volume is not deployed and never fails. Like the coordinator (coordinator.hpp), it is on the
// larger side of a partition. A commit takes the leader's sync and a round trip to the faster of
// two other zones. Only the holder of the leader lock can write, so a successor that has read the
// volume has every acknowledged write.
#pragma once

#include <deque>

#include "models/replication/leader_follower/failover_context.hpp"
#include "models/replication/leader_follower/systems/coordinator.hpp"

namespace faultline::leader_follower {

class SharedVolume : FailoverContext {
 public:
  SharedVolume(const FailoverContext& context, const LeaderLock& lock);

  Index last() const { return stored_.base.index + stored_.entries.size(); }
  /// Stores the log of this term's leader up to `index`.
  Task<> write(Term term, Index index);
  /// Whether this node has all that the volume no longer keeps as entries.
  bool can_recover() const { return has(stored_.base); }
  /// Completes this node's log from the volume. Precondition: can_recover().
  void recover();

 private:
  /// The entries after `base`, which some node may still lack.
  struct StoredLog {
    Position base;
    std::deque<Entry> entries;
  };

  bool has(Position at) const {
    return at.index <= log().last() && log().term_at(at.index) == at.term;
  }
  Duration round_trip() const;
  void trim();

  const LeaderLock& lock_;
  StoredLog& stored_;
};

}  // namespace faultline::leader_follower
