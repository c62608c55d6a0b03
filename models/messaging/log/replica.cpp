#include "models/messaging/log/replica.hpp"

#include "models/messaging/log/metrics.hpp"
#include "models/messaging/log/monitor.hpp"

namespace faultline::commit_log {

Replica::Replica(BrokerContext& broker, PartitionId partition, PartitionLog& log)
    : broker_(broker),
      partition_(partition),
      log_(log),
      self_(broker.layout.replica_on(partition, broker.id())),
      changed_(broker.node.endpoint()) {}

Offset Replica::visible_end(bool read_committed) const {
  return read_committed && broker_.parameters.flaw != Flaw::ignores_open_transactions
             ? log_.last_stable()
             : log_.high_watermark();
}

bool Replica::update(const PartitionState& state) {
  const bool new_epoch = state.leader_epoch != state_.leader_epoch;
  if (new_epoch || state.version != state_.version) {
    if (proposal_ == state.in_sync && (state_.in_sync & ~state.in_sync) != 0)
      broker_.node.emit(follower_dropped);
    proposal_.reset();
    changed_.notify();
  }
  state_ = state;
  if (new_epoch) {
    invariant(!leads() || (state.in_sync & self_) != 0, "a leader must be in sync");
    Follower unknown;
    unknown.caught_up = unknown.fetched = broker_.now();
    followers_.assign(broker_.layout.replication_factor(), unknown);
    epoch_start_ = persisted_ = log_.end();
    for (Watch* watch : watches_) moved(*watch);
  }
  if (leads()) {
    review_in_sync(false);
    advance_high_watermark();
  }
  return new_epoch;
}

Replica::Appended Replica::append(const Produce::Item& item, bool waits_for_replicas) {
  if (!leads()) return {Status::not_leader};
  if (waits_for_replicas && !has_enough_replicas()) return {Status::not_enough_replicas};
  const Batch& batch = *item.batch;
  if (batch.kind != Batch::Kind::plain) {
    const PartitionLog::Producer known = log_.producer(batch.producer);
    const Appended duplicate{Status::ok, known.end, state_.leader_epoch};
    if (batch.transaction < known.transaction) {
      return batch.is_marker() ? duplicate : Appended{Status::fenced};
    }
    if (!batch.is_marker() && broker_.parameters.flaw != Flaw::ignores_sequences) {
      if (batch.sequence < known.next_sequence) return duplicate;
      if (batch.sequence > known.next_sequence && !item.oldest) return {Status::out_of_sequence};
    }
  }
  const Time now = broker_.now();
  // Each fetch of a session confirms its positions, so a silent follower lags since its last one.
  for (const Watch* watch : watches_) {
    if (watch->session->follower == no_broker) continue;
    const ReplicaSet replica = broker_.layout.replica_on(partition_, watch->session->follower);
    Follower& follower = followers_[static_cast<std::size_t>(std::countr_zero(replica))];
    if (follower.end == log_.end())
      follower.caught_up = std::max(follower.caught_up, watch->session->used);
  }
  if (is_stalled() && !std::exchange(stall_reported_, true))
    broker_.node.emit(high_watermark_stalled);
  if (log_.end() == 0) broker_.monitor.first_append(partition_);
  log_.append({item.batch, log_.end(), state_.leader_epoch}, now);
  for (Watch* watch : watches_) {
    if (watch->session->follower != no_broker) watch->session->list(*watch, true);
  }
  return {Status::ok, log_.end(), state_.leader_epoch, batch.bytes};
}

void Replica::persisted(Offset end) {
  persisted_ = std::max(persisted_, end);
  advance_high_watermark();
}

void Replica::advance_high_watermark() {
  if (is_stalled()) return;
  stall_reported_ = false;
  // Until the controller has answered, both the old and the new in-sync replicas count.
  ReplicaSet needed = (state_.in_sync | proposal_.value_or(0)) & ~self_;
  if (broker_.parameters.flaw == Flaw::ignores_followers) needed = 0;
  Offset committed = persisted_;
  for (std::size_t i = 0; i < followers_.size(); ++i) {
    if ((needed & only(i)) != 0) committed = std::min(committed, followers_[i].end.value_or(0));
  }
  if (committed <= log_.high_watermark()) return;
  log_.set_high_watermark(committed);
  changed_.notify();
  // Followers learn of it with the next response that they get anyway.
  for (Watch* watch : watches_) {
    watch->session->list(
        *watch, watch->session->follower == no_broker && watch->position.offset < limit(*watch));
  }
}

Status Replica::check(const Watch& watch) const {
  const FetchPosition& position = watch.position;
  if (!leads() || position.leader_epoch != state_.leader_epoch) return Status::not_leader;
  if (position.offset > log_.end()) return Status::diverged;
  if (position.offset < log_.start()) return Status::deleted;
  if (!broker_.parameters.leader_epochs || position.last_epoch == no_epoch) return Status::ok;
  const PartitionLog::EpochEnd known = log_.end_of(position.last_epoch);
  const bool other_epoch =
      watch.session->follower != no_broker && known.epoch != position.last_epoch;
  return other_epoch || known.end < position.offset ? Status::diverged : Status::ok;
}

Offset Replica::limit(const Watch& watch) const {
  return watch.session->follower != no_broker ? log_.end()
                                              : visible_end(watch.session->read_committed);
}

void Replica::moved(Watch& watch) {
  FetchSession& session = *watch.session;
  if (check(watch) != Status::ok) return session.list(watch, true);
  const Offset offset = watch.position.offset;
  if (offset < limit(watch)) session.list(watch, true);
  if (session.follower == no_broker) return;
  const ReplicaSet replica = broker_.layout.replica_on(partition_, session.follower);
  Follower& follower = followers_[static_cast<std::size_t>(std::countr_zero(replica))];
  if (session.incarnation < follower.incarnation) return;
  if (offset >= follower.leader_end_when_fetched) {
    follower.caught_up = std::max(follower.caught_up, follower.fetched);
  }
  follower.end = offset;
  follower.incarnation = session.incarnation;
  follower.fetched = broker_.now();
  follower.leader_end_when_fetched = log_.end();
  if ((state_.in_sync & replica) == 0) review_in_sync(false);
  advance_high_watermark();
}

void Replica::read(const Watch& watch, Bytes max_bytes, FetchedData& out) const {
  const FetchPosition& from = watch.position;
  FetchedPartition part{watch.partition,      from, check(watch), from.offset, from.last_epoch,
                        log_.high_watermark()};
  const Offset end = limit(watch);
  if (part.status == Status::deleted) {
    part.next = log_.start();
    part.epoch = no_epoch;
  } else if (part.status == Status::diverged) {
    const bool by_epoch = broker_.parameters.leader_epochs && from.last_epoch != no_epoch;
    const PartitionLog::EpochEnd known =
        log_.end_of(by_epoch ? from.last_epoch : state_.leader_epoch);
    part.next = known.end;
    part.epoch = by_epoch ? known.epoch : no_epoch;
  } else if (part.status == Status::ok && from.offset < end) {
    const Bytes full = out.size + max_bytes;
    auto entry = log_.find(from.offset);
    for (; entry != log_.entries().end() && entry->base < end && out.size < full; ++entry) {
      out.entries.push_back(*entry);
      out.size += entry->batch->bytes;
      ++part.entries;
      part.next = entry->end();
      part.epoch = entry->leader_epoch;
    }
    if (part.entries == 0) part.next = end;
  } else if (part.status == Status::ok && watch.session->follower == no_broker) {
    return;
  }
  out.partitions.push_back(part);
}

bool Replica::lags(const Follower& follower) const {
  return follower.end != log_.end() &&
         broker_.now() - follower.caught_up > broker_.parameters.replica_lag_time;
}

void Replica::review_in_sync(bool shrink) {
  if (!leads() || proposal_) return;
  const auto replicas = broker_.layout.replicas(partition_);
  ReplicaSet in_sync = state_.in_sync;
  for (std::size_t i = 0; i < replicas.size(); ++i) {
    if (only(i) == self_) continue;
    const Follower& follower = followers_[i];
    const BrokerState& known = broker_.metadata->brokers[replicas[i]];
    if (lags(follower)) {
      if (shrink) in_sync &= ~only(i);
    } else if (known.alive && known.incarnation == follower.incarnation && follower.end &&
               *follower.end >= std::max(log_.high_watermark(), epoch_start_)) {
      in_sync |= only(i);
    }
  }
  if (in_sync != state_.in_sync) proposal_ = in_sync;
}

}  // namespace faultline::commit_log
