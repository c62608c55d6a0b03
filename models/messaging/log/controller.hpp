// The active controller's work: it keeps the brokers' sessions, and changes the metadata when one
// expires or begins, or when a leader asks for other in-sync replicas.
#pragma once

#include "models/messaging/log/quorum.hpp"

namespace faultline::commit_log {

class Controller {
 public:
  Controller(BrokerContext& broker, Quorum& quorum)
      : broker_(broker),
        quorum_(quorum),
        heartbeats_(broker.node.nodes().size()),
        check_period_(std::max(broker.parameters.session_timeout / 8, Duration(1))),
        check_phase_(broker.phase("session check", check_period_)) {}

  void tick();
  Task<Ack> on(BrokerId from, BrokerHeartbeat heartbeat);
  Task<Ack> on(const AlterPartitions& request);

 private:
  const Metadata& metadata() const { return *broker_.replicated.metadata; }
  std::vector<BrokerId> expired() const;
  bool rebalance_is_due() const;
  Task<> run_timers();
  void publish(MetadataChange& change);

  BrokerContext& broker_;
  Quorum& quorum_;
  std::vector<Time> heartbeats_;  ///< the last of each broker
  Duration check_period_;         ///< between its searches for expired sessions
  Duration check_phase_;  ///< Only the first controller has one. Others count from their election.
  Time rebalanced_{};
  bool busy_ = false;
};

}  // namespace faultline::commit_log
