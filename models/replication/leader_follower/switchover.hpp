// A leader hands over on purpose: before a clean stop, when an operator orders it, when promote_in
// no longer allows it, and under `failover: election` when a preferred node has caught up.
#pragma once

#include "models/replication/leader_follower/failover.hpp"

namespace faultline::leader_follower {

class Switchover : FailoverContext {
 public:
  Switchover(const FailoverContext& context, FailoverProtocol& failover)
      : FailoverContext(context), failover_(failover) {}

  void begin_shutdown();
  void prepare_restart();
  void begin_if_due();
  void begin_for(EndpointId chosen);

  bool stopping() const { return stopping_; }
  bool terminating() const { return terminating_; }
  /// The leader refuses writes until its successor has them all.
  bool draining() const { return draining_; }

 private:
  bool is_ready(const Follower& follower) const;
  const Follower* successor(std::optional<EndpointId> chosen = {}) const;
  Task<> switch_over(Term term, std::optional<EndpointId> chosen = {});

  FailoverProtocol& failover_;
  Time successor_since_ = never;
  bool stopping_ = false;
  bool terminating_ = false;
  bool switching_over_ = false;
  bool draining_ = false;
};

}  // namespace faultline::leader_follower
