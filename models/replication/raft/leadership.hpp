// A server's role and the leader that it knows, with the transitions of Figure 4. The term and the
// vote are on disk (durable.hpp).
#pragma once

#include <cassert>
#include <optional>

#include "models/replication/raft/log.hpp"
#include "sim/model/context.hpp"

namespace faultline::raft {

class Leadership {
 public:
  /// What is fixed when this server wins an election.
  struct Reign {
    Index first_index = 0;  ///< the first entry of its term
    Time began{};           ///< on its own clock
    Time elected_at{};      ///< This is `began` in simulated time.
    Time quorum_due{};      ///< in LogWriter::running_time(); until then it needs no answers
  };

  bool leading() const { return role_ == Role::leader; }
  bool is_candidate() const { return role_ == Role::candidate; }
  const std::optional<EndpointId>& leader() const { return leader_; }
  const Reign& reign() const { return reign_; }
  /// Whether a higher term ended its healthy reign, and it has known no leader since.
  bool unseated() const { return unseated_ && !leader_; }
  void note_higher_term(bool ends_healthy_reign) {
    assert(leading() || !ends_healthy_reign);
    if (leader_) unseated_ = ends_healthy_reign;
  }

  void become_follower(std::optional<EndpointId> leader) {
    role_ = Role::follower;
    leader_ = leader;
  }
  /// The election timeout has passed.
  void forget_leader() {
    assert(!leading());
    if (leader_) unseated_ = false;
    leader_.reset();
  }
  void become_candidate() {
    assert(!leading() && !leader_);
    role_ = Role::candidate;
  }
  void become_leader(EndpointId self, const Reign& reign) {
    assert(is_candidate() && !leader_);
    role_ = Role::leader;
    leader_ = self;
    unseated_ = false;
    reign_ = reign;
  }

 private:
  enum class Role : std::uint8_t { follower, candidate, leader };

  Role role_ = Role::follower;
  std::optional<EndpointId> leader_;
  bool unseated_ = false;
  Reign reign_;
};

}  // namespace faultline::raft
