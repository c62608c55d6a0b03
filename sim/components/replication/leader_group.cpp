#include "sim/components/replication/leader_group.hpp"

#include <algorithm>
#include <utility>

#include "sim/components/replication/majority.hpp"

namespace faultline {
namespace {

constexpr ObstacleKind stalled_connection{
    "stalled_connection",
    "{clients} waited behind an unanswered request on their connection to {node}"};

constexpr ObstacleKind deaf_leader{
    "detection",
    "the leader {node} heard no replies, but its heartbeats still held off an election",
    ObstacleKind::Stage::detection};

class GroupInquiry {
 public:
  GroupInquiry(const LeaderGroup& group, const Inquiry& inquiry)
      : group_(group), inquiry_(inquiry) {}

  Obstacle answer() const {
    Obstacle blocked;
    EndpointId beyond_reach = no_endpoint;
    for (const EndpointId node : group_.nodes) {
      if (!inquiry_.runs(node) || !member(node).leading()) continue;
      if (!is_usable(node)) {
        if (!group_.every_side_elects && !member(node).without_quorum(inquiry_))
          beyond_reach = node;
        continue;
      }
      const Obstacle own = member(node).as_leader(inquiry_);
      if (!own) return on_the_way_to(node);
      if (own.kind->name == obstacles::disk_stall.name) {
        const Obstacle earlier = on_the_way_to(node);
        if (earlier.kind == &obstacles::dead_node || earlier.kind == &obstacles::isolated_node)
          return earlier;
      }
      if (own.kind != &obstacles::no_majority) blocked = own;
    }
    if (blocked) return blocked;
    Obstacle near = furthest(true);
    if (near.kind == &obstacles::no_majority) {
      const Obstacle anywhere = furthest(false);
      if (beyond_reach == no_endpoint && anywhere.kind == near.kind) return anywhere;
      near.kind = &obstacles::minority_side;
      return near;
    }
    for (const EndpointId node : group_.nodes) {
      if (near.kind == &obstacles::detection && is_deaf_leader(node))
        return {&deaf_leader, near.setting, near.remedy, node};
    }
    if (beyond_reach == no_endpoint) return near;
    return {.kind = &obstacles::leader_unreachable, .node = beyond_reach};
  }

 private:
  const GroupMember& member(EndpointId node) const {
    return group_.member(*inquiry_.world.endpoint(node).node());
  }

  bool is_deaf_leader(EndpointId node) const {
    const World& world = inquiry_.world;
    const auto is_cut_off = [&](EndpointId each) {
      return world.cut(world.endpoint(node).host(), world.endpoint(each).host());
    };
    return world.cut && inquiry_.runs(node) && member(node).leading() &&
           member(node).without_quorum(inquiry_).kind == &obstacles::no_majority &&
           std::ranges::none_of(group_.nodes, is_cut_off);
  }

  bool is_usable(EndpointId node) const {
    const auto relays = [&](EndpointId each) {
      return inquiry_.reaches(inquiry_.client, each) && inquiry_.reaches(each, node);
    };
    return relays(node) || (group_.forwards && std::ranges::any_of(group_.nodes, relays));
  }

  /// Whether it is a second leader that can answer the request (split brain).
  bool serves_too(EndpointId node) const {
    return std::ranges::contains(group_.nodes, node) && is_usable(node) && member(node).leading() &&
           !member(node).as_leader(inquiry_);
  }

  Obstacle on_the_way_to(EndpointId leader) const {
    const EndpointId asked = inquiry_.asked;
    if (group_.forwards && asked != no_endpoint) {
      if (!inquiry_.reaches(inquiry_.client, asked)) {
        return {.kind = &obstacles::dead_node, .node = asked};
      }
      if (!inquiry_.reaches(asked, leader))
        return {.kind = &obstacles::isolated_node, .node = asked};
      if (inquiry_.connecting) return {.kind = &stalled_connection, .node = asked};
    }
    const bool is_astray =
        !group_.forwards && asked != no_endpoint && asked != leader && !serves_too(asked);
    if (!is_astray && !inquiry_.connecting) return {};
    return {.kind = &obstacles::finding_leader, .node = leader};
  }

  /// Each candidate counts the nodes that it reaches, so a large group is sampled.
  Obstacle furthest(bool usable_only) const {
    constexpr std::size_t max_candidates = 16;
    const auto progress = [](const Obstacle& each) {
      return std::pair(each.kind->stage, each.have);
    };
    Obstacle best;
    for (std::size_t i = 0; i < group_.nodes.size(); ++i) {
      const EndpointId node = group_.nodes[i];
      if (!inquiry_.runs(node) || (usable_only && !is_usable(node))) continue;
      Obstacle own = member(node).without_quorum(inquiry_);
      if (!own) own = member(node).as_candidate(inquiry_);
      if (own && (!best || progress(own) > progress(best))) best = own;
      i += group_.nodes.size() / max_candidates;
    }
    return best;
  }

  const LeaderGroup& group_;
  const Inquiry& inquiry_;
};

}  // namespace

Obstacle LeaderGroup::obstacle(const Inquiry& inquiry) const {
  return GroupInquiry(*this, inquiry).answer();
}

Obstacle unless_majority(std::size_t have, std::size_t of) {
  if (have >= majority(of)) return {};
  return {.kind = &obstacles::no_majority, .have = have, .of = of, .need = majority(of)};
}

Obstacle stage_of_election(bool has_timed_out) {
  if (has_timed_out) return {&obstacles::election};
  return {&obstacles::detection, "election_timeout_min", "x0.5"};
}

}  // namespace faultline
