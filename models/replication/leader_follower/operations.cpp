// Nodes join and leave a running replica group, one at a time (sim/model/operable.hpp).
//
// Where nodes elect their leader, any majority before such a change shares a node with any majority
// after it. That holds for one step only, so the leader first commits an entry with the present
// members (Ongaro 2014, section 4.1; Schultz et al., "Design and analysis of a logless dynamic
// reconfiguration protocol", OPODIS 2021, on MongoDB). All nodes learn of the step at once.
#include "models/replication/leader_follower/leader_follower.hpp"

namespace faultline::leader_follower {

void LeaderFollower::reconfigure() {
  group_.reconfigure(parameters_);
  if (context_.service().roster.is_fixed()) return;
  first_with_members_ = {};
  if (leading()) followers_.follow_group();
  failover_->members_changed();
}

bool LeaderFollower::may_change_members() {
  if (!parameters_.self_governed() || !parameters_.fenced()) return true;
  if (first_with_members_.term != term()) first_with_members_ = {term(), append(Entry{})};
  return std::min(writer_->persisted(),
                  followers_.acknowledged_by(group_.members().majority_acks())) >=
         first_with_members_.index;
}

bool LeaderFollower::add_member(std::uint32_t number) {
  Follower& joiner = followers_.at(nodes()[number]);
  if (joiner.contact < followers_.recently() || joiner.in_snapshot || joiner.probing) return false;
  // The writes that came during its copy are the last that it has to catch up with.
  if (joiner.match > 0 && !joiner.join_goal) joiner.join_goal = log().last();
  const bool has_caught_up =
      !joiner.has_data || (joiner.join_goal && joiner.match >= *joiner.join_goal);
  return has_caught_up && may_change_members();
}

bool LeaderFollower::remove_member(std::uint32_t number) {
  return !group_.members()[number].votes || may_change_members();
}

}  // namespace faultline::leader_follower
