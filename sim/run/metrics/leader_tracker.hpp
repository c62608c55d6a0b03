// Tracks which nodes claim to lead the replica groups of a service.
#pragma once

#include <cstddef>
#include <vector>

#include "sim/model/service.hpp"

namespace faultline {

class LeaderTracker {
 public:
  explicit LeaderTracker(const Service& service) : service_(service) {}

  void change(EndpointId node, bool leads);
  /// Whether any node has ever led.
  bool ever() const { return ever_; }
  /// The replica group of a node that has led.
  std::size_t group_of(EndpointId node) const { return groups_[service_.number_of(node)]; }
  /// Returns how long some group had no leader since the last call. Call it before each change().
  Duration take_leaderless(Time now);
  /// Counts the `leading` nodes in the worst group: one with several leaders, or else the fewest.
  std::size_t leaders_of_worst_group(const std::vector<std::size_t>& leading);

 private:
  void find_groups();

  const Service& service_;
  /// The group of each node, by number. Nodes that hold the same keys share a leader. The list is
  /// empty until a node leads.
  std::vector<std::size_t> groups_;
  std::vector<std::vector<EndpointId>> leaders_;  ///< by group
  std::size_t without_ = 1;                       ///< This many groups have no leader.
  Time accounted_{};
  bool ever_ = false;
};

}  // namespace faultline
