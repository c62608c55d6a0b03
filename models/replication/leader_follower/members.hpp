// What each node of a replica group is for: the parameters witnesses, non_voting, promote_in and
// preferred_leader, and the operator's roster, as a table.
#pragma once

#include <array>
#include <cstddef>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/model/context.hpp"

namespace faultline::leader_follower {

struct Parameters;

/// The parameters that list regions, zones or nodes, by name.
std::array<std::pair<const char*, const std::optional<std::string>*>, 4> node_lists(
    const Parameters& parameters);

struct Member {
  bool has_data = true;  ///< else it is a witness
  bool votes = true;
  bool may_lead = true;
  bool preferred = false;
  MemberState state = MemberState::member;

  bool is_present() const { return state != MemberState::absent; }
  /// Whether a write may wait for its acknowledgement.
  bool acknowledges() const { return has_data && state != MemberState::joining; }
};

class Members {
 public:
  Members(const Parameters& parameters, const ServiceView& service);

  const Member& operator[](std::size_t number) const { return members_[number]; }
  std::size_t count(bool Member::*property) const;
  /// The followers whose acknowledgement makes a write survive an election.
  std::size_t majority_acks() const { return majority_acks_; }
  /// The followers that a write waits for. "all" and "majority" follow the members.
  std::size_t acks() const { return acks_; }
  /// The number of the node that leads at the start.
  std::size_t first_leader() const { return first_leader_; }

 private:
  std::vector<Member> members_;
  std::size_t majority_acks_ = 0;
  std::size_t acks_ = 0;
  std::size_t first_leader_ = 0;
};

/// The replica group as one of its nodes sees it.
class Group {
 public:
  Group(Context& context, const Parameters& parameters);
  void reconfigure(const Parameters& parameters);

  const Members& members() const { return members_; }
  const Member& member(EndpointId node) const { return members_[context_.number_of(node)]; }
  const Member& own() const { return members_[context_.number()]; }
  const std::vector<EndpointId>& peers() const { return peers_; }
  const std::vector<EndpointId>& voters() const { return voters_; }
  EndpointId first_leader() const { return context_.nodes()[members_.first_leader()]; }
  /// Without automatic failover, the configuration of every node names this leader.
  struct Appointment {
    EndpointId leader{};
    std::uint64_t term = 0;  ///< No leader has had a later one.
  };
  Appointment& appointment() const;

 private:
  void list_nodes();

  Context& context_;
  Members members_;
  std::vector<EndpointId> peers_;
  std::vector<EndpointId> voters_;
};

/// The longest one-way latency within the node's replica group.
Duration farthest_node(const Context& context);

}  // namespace faultline::leader_follower
