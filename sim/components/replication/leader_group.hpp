// The obstacle (sim/model/obstacle.hpp) of a replica group with a leader, from what each of its
// nodes says of itself.
#pragma once

#include <span>

#include "sim/model/node.hpp"
#include "sim/model/obstacle.hpp"

namespace faultline {

struct GroupMember {
  virtual ~GroupMember() = default;
  virtual bool leading() const = 0;
  /// What keeps it from getting or keeping the leadership, wherever the network now stands.
  virtual Obstacle without_quorum(const Inquiry& inquiry) const = 0;
  /// What keeps it from serving while it leads.
  virtual Obstacle as_leader(const Inquiry& inquiry) const { return without_quorum(inquiry); }
  /// Why it does not lead yet, though it has its quorum.
  virtual Obstacle as_candidate(const Inquiry& inquiry) const = 0;
};

struct LeaderGroup {
  std::span<const EndpointId> nodes;
  const GroupMember& (*member)(const Node&);  ///< group_member<Model>
  bool forwards = true;                       ///< followers pass requests on to the leader
  bool every_side_elects = false;

  Obstacle obstacle(const Inquiry& inquiry) const;
};

template <class Model>
const GroupMember& group_member(const Node& node) {
  return static_cast<const Model&>(node);
}

/// None if `have` is a majority.
Obstacle unless_majority(std::size_t have, std::size_t of);

/// Returns the obstacle of a candidate in a group that votes.
Obstacle stage_of_election(bool has_timed_out);

}  // namespace faultline
