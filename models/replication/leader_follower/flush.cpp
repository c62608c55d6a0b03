// A flush, as Redis's FLUSHALL: the leader deletes every row, and followers replay that from its
// log.
#include "models/replication/leader_follower/leader_follower.hpp"
#include "sim/model/when_running.hpp"

namespace faultline::leader_follower {

void LeaderFollower::flush_all() {
  when_running(context_, [this] {
    if (!leading()) return;
    for (const Key key : disk().table.keys()) {
      disk().log.append(
          {.term = term(), .key = key, .stamp = replay_.next_stamp(), .session = Entry::deletion});
    }
    ship(log().last());
    writer_->persist();
    trim_log();
  });
}

}  // namespace faultline::leader_follower
