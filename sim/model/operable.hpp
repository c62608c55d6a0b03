// What an operator does to a running store: add a node, remove one, move the leader, or promote a
// replica. A model that lists Operable in its Implements takes the changes "nodes" and "leader".
//
// The operator starts and stops the nodes, chooses which ones, and keeps the roster. It repeats
// each call below until the step is done, at whichever node leads then, so every call is
// idempotent.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "sim/engine/topology.hpp"

namespace faultline {

enum class MemberState : std::uint8_t {
  absent,   ///< The node does not run, and has no data.
  joining,  ///< It copies the data, and neither votes nor serves.
  member,
  leaving  ///< It still votes, but clients are sent elsewhere.
};

/// The nodes of one replica group as its operator lists them. Nodes learn of each change by
/// Node::reconfigure().
struct Roster {
  /// The state of each node, by its number. It is empty if no change sets the size of the store.
  std::vector<MemberState> states;
  std::optional<std::uint32_t> leader{};  ///< The operator has last chosen this node to lead.
  bool has_promoted = false;              ///< A replica was promoted without a switchover.

  /// The first `members` of `nodes` are members, or all of them if there is no such number.
  static Roster initial(std::optional<std::size_t> members, std::size_t nodes) {
    if (!members) return {};
    Roster roster{std::vector(*members, MemberState::member)};
    roster.states.resize(nodes, MemberState::absent);
    return roster;
  }

  bool is_fixed() const { return states.empty(); }
  MemberState operator[](std::size_t number) const {
    return is_fixed() ? MemberState::member : states[number];
  }
  bool is_member(std::size_t number) const { return (*this)[number] >= MemberState::member; }
  bool serves(std::size_t number) const { return (*this)[number] == MemberState::member; }
};

struct JoinProgress {
  Bytes copied = 0;
  Bytes total = 0;           ///< This is 0 until a full copy has begun.
  bool has_backlog = false;  ///< The node has yet to apply what it has received.
};

struct Operable {
  static constexpr std::string_view interface_name = "operable store";
  virtual ~Operable() = default;

  /// If two nodes of a group claim to lead, the one with the higher term counts. A node that does
  /// not lead has none.
  virtual std::optional<std::uint64_t> leading_term() const = 0;
  /// Whether this member may lead. A witness or a learner may not.
  virtual bool is_eligible() const { return true; }

  // The operator calls these three at the leader.
  /// Returns whether the joining node has caught up, and may count as a member from now on.
  virtual bool add_member(std::uint32_t number) = 0;
  /// Returns whether the node counts no longer, and may be stopped. It is never the leader itself,
  /// but may be a node that has not finished joining.
  virtual bool remove_member(std::uint32_t number) = 0;
  /// Begins a switchover to that member, unless one is in progress.
  virtual void hand_over_to(std::uint32_t number) = 0;

  /// Makes this member the leader with the data that it has, since it reaches no leader. A store
  /// that needs a majority returns false.
  virtual bool promote() { return false; }
  /// The operator asks this of a joining node.
  virtual JoinProgress join_progress() const { return {}; }
};

}  // namespace faultline
