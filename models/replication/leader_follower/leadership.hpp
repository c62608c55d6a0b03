// The leadership as this node knows it: its term, its vote, its role and its leader.
#pragma once

#include <cassert>
#include <optional>

#include "models/replication/leader_follower/part.hpp"

namespace faultline::leader_follower {

class Leadership : Part {
 public:
  explicit Leadership(const Part& part) : Part(part) {}

  Term term() const { return disk().term.get(); }
  bool leading() const { return role_ == Role::leader; }
  bool leads(Term term) const { return leading() && this->term() == term; }
  bool is_candidate() const { return role_ == Role::candidate; }
  const std::optional<EndpointId>& leader() const { return leader_; }
  Time last_heard() const { return last_heard_; }
  bool hears_leader() const { return now() < last_heard_ + parameters_.election_timeout_min; }

  // These describe this node's latest time as leader.
  Index reign_start() const { return reign_start_; }  ///< the first entry of its term
  Time reign_began() const { return reign_began_; }
  Time elected_at() const { return elected_at_; }            ///< This is in simulated time.
  bool is_initial() const { return elected_at_ == Time{}; }  ///< it began before the run

  /// In the new term, the node has no leader yet and has not voted.
  void enter_term(Term later) {
    assert(later > term() && !leading());
    disk().term.set(later);
    disk().voted_for.set(0);
    role_ = Role::follower;
    leader_.reset();
  }
  /// Takes a later term for its own reign, without an election.
  void claim_term(Term later) {
    assert(later > term());
    disk().term.set(later);
    reign_start_ = log().last() + 1;
  }
  /// After the loss of its disk. It may have voted in that term, and so does not vote again.
  void recall_term(Term newest) {
    assert(newest >= term());
    disk().term.set(newest);
    disk().voted_for.set(ballot(self()));
  }

  bool can_vote_for(EndpointId candidate) const {
    return disk().voted_for.get() == 0 || disk().voted_for.get() == ballot(candidate);
  }
  void vote_for(EndpointId candidate) {
    assert(can_vote_for(candidate));
    disk().voted_for.set(ballot(candidate));
  }
  void become_candidate() {
    assert(!leading());
    role_ = Role::candidate;
  }
  void become_leader() {
    role_ = Role::leader;
    leader_ = self();
    durable_.was_leader = true;
    reign_start_ = log().last() + 1;
    reign_began_ = now();
    elected_at_ = context_.elapsed();
  }
  void step_down() {
    assert(leading());
    role_ = Role::follower;
    durable_.was_leader = false;
    lose_connection();
  }

  /// A message of the leader has arrived.
  void hear_leader() {
    assert(!leading());
    role_ = Role::follower;
    durable_.was_leader = false;
    last_heard_ = now();
  }
  void set_leader(std::optional<EndpointId> leader) { leader_ = leader; }
  void lose_connection() {
    leader_.reset();
    last_heard_ = Time::min();
  }

 private:
  enum class Role : std::uint8_t { follower, candidate, leader };
  std::uint32_t ballot(EndpointId candidate) const { return context_.number_of(candidate) + 1; }

  Role role_ = Role::follower;
  std::optional<EndpointId> leader_;
  Time last_heard_ = Time::min();
  Index reign_start_ = 0;
  Time reign_began_{};
  Time elected_at_{};
};

}  // namespace faultline::leader_follower
