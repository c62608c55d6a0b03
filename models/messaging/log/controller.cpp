#include "models/messaging/log/controller.hpp"

#include "models/messaging/log/metrics.hpp"
#include "models/messaging/log/monitor.hpp"

namespace faultline::commit_log {

/// A new controller starts every session anew.
std::vector<BrokerId> Controller::expired() const {
  const Time since = quorum_.controller_since();
  const Duration in_office = broker_.now() - since + (since == Time{} ? check_phase_ : Duration(0));
  const Time checked = broker_.now() - in_office % check_period_;
  std::vector<BrokerId> brokers;
  for (BrokerId id = 0; id < heartbeats_.size(); ++id) {
    const Time last = std::max(heartbeats_[id], since);
    if (metadata().brokers[id].alive && checked - last >= broker_.parameters.session_timeout) {
      brokers.push_back(id);
    }
  }
  return brokers;
}

bool Controller::rebalance_is_due() const {
  return broker_.now() - std::max(rebalanced_, quorum_.controller_since()) >=
         broker_.parameters.leader_rebalance_interval;
}

void Controller::tick() {
  if (busy_ || !quorum_.is_controller()) return;
  if (rebalance_is_due() || !expired().empty()) broker_.node.spawn(run_timers());
}

Task<> Controller::run_timers() {
  busy_ = true;
  const bool may_change = co_await quorum_.replicate_as_controller();
  busy_ = false;
  if (!may_change) co_return;
  MetadataChange change(broker_.parameters, metadata());
  const std::vector<BrokerId> dead = expired();
  for (const BrokerId id : dead) change.next.brokers[id].alive = false;  // none of them is elected
  for (const BrokerId id : dead) {
    change.fence(id);
    broker_.monitor.session_expired(id);
  }
  if (!dead.empty()) broker_.node.emit(broker_fenced, dead.size());
  if (rebalance_is_due()) {
    rebalanced_ = broker_.now();
    change.elect_preferred_leaders();
  }
  publish(change);
}

Task<Ack> Controller::on(BrokerId from, BrokerHeartbeat heartbeat) {
  if (!quorum_.is_controller()) co_return Ack{Status::not_leader};
  // DUPLICATE_BROKER_REGISTRATION: for all the controller knows, the old process still runs. The
  // versions without leader epochs are older than this protocol.
  const BrokerState registered = metadata().brokers[from];
  if (registered.alive && registered.incarnation != heartbeat.incarnation &&
      broker_.parameters.leader_epochs)
    co_return Ack{Status::fenced};
  heartbeats_[from] = broker_.now();
  const auto is_news = [&] {
    const BrokerState& known = metadata().brokers[from];
    return heartbeat.incarnation > known.incarnation ||
           (heartbeat.incarnation == known.incarnation && known.alive == heartbeat.stopping);
  };
  if (!is_news()) co_return Ack{Status::ok};
  const bool may_change = co_await quorum_.replicate_as_controller();
  if (!may_change) co_return Ack{Status::not_leader};
  if (is_news()) {
    MetadataChange change(broker_.parameters, metadata());
    change.admit(from, heartbeat.incarnation, heartbeat.clean);
    if (heartbeat.stopping) change.fence(from);
    publish(change);
  }
  co_return Ack{Status::ok};
}

Task<Ack> Controller::on(const AlterPartitions& request) {
  const bool may_change = co_await quorum_.replicate_as_controller();
  if (!may_change) co_return Ack{Status::not_leader};
  MetadataChange change(broker_.parameters, metadata());
  for (auto [partition, in_sync] : request.in_sync) {
    const PartitionState& state = metadata().partitions[partition];
    if (state.version != request.basis->partitions[partition].version) continue;
    const auto replicas = broker_.layout.replicas(partition);
    for (std::size_t i = 0; i < replicas.size(); ++i) {
      const BrokerState& now = metadata().brokers[replicas[i]];
      const bool same = now.incarnation == request.basis->brokers[replicas[i]].incarnation;
      if (!now.alive || !same) in_sync &= state.in_sync | ~only(i);
    }
    change.set_in_sync(partition, in_sync);
  }
  publish(change);
  co_return Ack{Status::ok};
}

void Controller::publish(MetadataChange& change) {
  if (change.elections > 0) broker_.node.emit(leader_elections, change.elections);
  if (change.unclean_elections > 0) {
    broker_.node.emit(unclean_elections, change.unclean_elections);
    broker_.monitor.elected_uncleanly();
  }
  if (change.shrinks > 0) broker_.node.emit(isr_shrinks, change.shrinks);
  broker_.replicated.metadata = Shared<Metadata>::make(std::move(change.next));
  broker_.node.spawn(quorum_.announce());
}

}  // namespace faultline::commit_log
