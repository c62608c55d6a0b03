#include "models/messaging/log/replicas.hpp"

#include "models/messaging/log/metrics.hpp"
#include "models/messaging/log/monitor.hpp"

namespace faultline::commit_log {

Replicas::Replicas(BrokerContext& broker, const Quorum& quorum, Disk& disk)
    : broker_(broker),
      quorum_(quorum),
      disk_(disk),
      page_cache_(broker.node, disk, broker.parameters),
      all_(broker.layout.size()) {
  for (PartitionId partition = 0; partition < all_.size(); ++partition) {
    if (broker.layout.replica_on(partition, broker.id()) == 0) continue;
    PartitionLog& log = disk.logs.try_emplace(partition, disk, broker.parameters).first->second;
    log.recover();
    all_[partition] = std::make_unique<Replica>(broker, partition, log);
    own_.push_back(partition);
  }
  disk.made_stable(disk.position());  // recovery flushes what a crash has left in the page cache
}

void Replicas::start() {
  Fetch identity;
  identity.follower = broker_.id();
  identity.incarnation = broker_.incarnation();
  fetcher_.emplace(broker_.node.endpoint(), broker_.node.service().nodes, broker_.parameters,
                   identity, static_cast<Sink&>(*this));
  broker_.node.spawn(page_cache_.flush_periodically());
  broker_.node.spawn(maintain_logs());
  broker_.node.spawn(review_followers());
}

void Replicas::update() {
  if (!broker_.registered() || stopped_) return;
  for (const PartitionId partition : own_) {
    Replica& replica = *all_[partition];
    const PartitionState& state = broker_.metadata->partitions[partition];
    if (!replica.update(state)) continue;
    fetcher_->drop(partition);
    if (replica.leads() || state.leader == no_broker) continue;
    PartitionLog& log = replica.log();
    if (!broker_.parameters.leader_epochs) truncate(log, log.high_watermark());
    fetcher_->follow(partition, state.leader, {log.end(), state.leader_epoch, log.last_epoch()});
  }
  if (stopping_ && !broker_.metadata->brokers[broker_.id()].alive) broker_.node.spawn(shut_down());
}

Task<> Replicas::shut_down() {
  stopped_ = true;
  for (const PartitionId partition : own_) {
    fetcher_->drop(partition);
    all_[partition]->log().checkpoint();
  }
  co_await page_cache_.flush();
  disk_.clean_shutdown = true;
}

// ---- as a leader --------------------------------------------------------------------------------

Task<Produced> Replicas::on(EndpointId from, const Produce& produce) {
  const Time deadline = broker_.now() + broker_.parameters.producer.request_timeout;
  Turns& turns = turns_.try_emplace(from, broker_.node.endpoint()).first->second;
  const std::uint64_t turn = turns.taken++;
  while (turns.served != turn) co_await turns.next.wait();
  co_await broker_.node.compute(broker_.parameters.work.sample_duration(broker_.node.random()) +
                                broker_.parameters.work_for(produce.size));
  const List<Produce::Item>& items = *produce.items;
  List<Replica::Appended> appended;
  appended.reserve(items.size());
  Bytes written = 0;
  for (const Produce::Item& item : items) {
    appended.push_back(all_[item.partition]->append(item, produce.waits_for_replicas));
    written += appended.back().written;
  }
  if (page_cache_.add(written)) co_await page_cache_.settle();
  ++turns.served;
  turns.next.notify();
  const auto still_leads = [&](std::size_t i) {
    return all_[items[i].partition]->state().leader_epoch == appended[i].leader_epoch;
  };
  Produced reply;
  reply.status = Status::ok;
  reply.results.reserve(items.size());
  for (std::size_t i = 0; i < items.size(); ++i) {
    reply.results.push_back(appended[i].status);
    if (appended[i].status == Status::ok && still_leads(i)) {
      all_[items[i].partition]->persisted(appended[i].end);
    }
  }
  const Time persisted_at = broker_.now();
  const auto metadata_version = broker_.metadata ? broker_.metadata->version : 0;
  for (std::size_t i = 0; i < items.size() && produce.waits_for_replicas; ++i) {
    if (appended[i].status != Status::ok) continue;
    Replica& replica = *all_[items[i].partition];
    const auto committed = [&] { return replica.log().high_watermark() >= appended[i].end; };
    while (still_leads(i) && !committed() && replica.has_enough_replicas() &&
           broker_.now() < deadline) {
      co_await replica.changed().wait(deadline - broker_.now());
    }
    broker_.monitor.waited_for_followers(broker_.now() - persisted_at);
    if (!still_leads(i) || !committed() || !replica.has_enough_replicas()) {
      reply.results[i] = Status::unconfirmed;
    } else if (broker_.metadata->version == metadata_version &&
               size_of(replica.state().in_sync) > 1) {
      broker_.monitor.committed(items[i].partition, broker_.now() - persisted_at);
    }
  }
  co_return reply;
}

Task<Fetched> Replicas::on(const Fetch& fetch) {
  FetchSession& session =
      sessions_.try_emplace(fetch.session, broker_.node.endpoint()).first->second;
  Fetched reply;
  reply.status = Status::no_session;
  const bool follows_on = session.sequence > 0 && fetch.sequence == session.sequence + 1;
  if (fetch.full ? fetch.sequence <= session.sequence : !follows_on) co_return reply;
  session.sequence = fetch.sequence;
  session.used = broker_.now();
  if (fetch.full) {
    clear(session);
    session.follower = fetch.follower;
    session.incarnation = fetch.incarnation;
    session.read_committed = fetch.read_committed;
  }
  for (const auto& [partition, position] : fetch.changes) move(session, partition, position);
  ++session.requests;
  if (!session.urgent) co_await session.wake.wait(Fetch::max_wait);
  co_await broker_.node.compute(broker_.parameters.work.sample_duration(broker_.node.random()));
  --session.requests;
  if (session.sequence != fetch.sequence) co_return reply;
  reply.status = Status::ok;
  reply.data = Shared<FetchedData>::make(gather(session));
  const Duration copying = broker_.parameters.work_for(reply.data->size);
  if (copying > Duration::zero()) co_await broker_.node.compute(copying);
  co_return reply;
}

void Replicas::move(FetchSession& session, PartitionId partition, FetchPosition position) {
  Replica& replica = *all_[partition];
  const auto [place, is_new] = session.watches.try_emplace(partition);
  Watch& watch = place->second;
  if (position.leader_epoch == no_epoch) {
    replica.remove_watch(watch);
    std::erase(session.ready, &watch);
    session.watches.erase(place);
    return;
  }
  if (is_new) replica.add_watch(watch);
  watch.session = &session;
  watch.partition = partition;
  watch.position = position;
  replica.moved(watch);
}

void Replicas::clear(FetchSession& session) {
  for (auto& [partition, watch] : session.watches) all_[partition]->remove_watch(watch);
  session.watches.clear();
  session.ready.clear();
}

FetchedData Replicas::gather(FetchSession& session) {
  constexpr Bytes per_partition = Bytes{1} << 20U;
  const Bytes per_response =
      session.follower == no_broker ? 50 * per_partition : 10 * per_partition;
  FetchedData data;
  data.partitions.reserve(session.ready.size());
  data.entries.reserve(session.ready.size());
  auto next = session.ready.begin();
  for (; next != session.ready.end() && data.size < per_response; ++next) {
    (*next)->listed = false;
    all_[(*next)->partition]->read(**next, per_partition, data);
  }
  session.ready.erase(session.ready.begin(), next);
  session.urgent = !session.ready.empty();
  return data;
}

OffsetsReply Replicas::on(const ListOffsets& request) const {
  OffsetsReply reply;
  reply.status = Status::ok;
  for (const PartitionId partition : request.partitions) {
    if (!leads(partition)) continue;
    reply.offsets.emplace_back(partition, all_[partition]->visible_end(request.read_committed));
  }
  return reply;
}

Task<> Replicas::review_followers() {
  const Duration period = broker_.parameters.replica_lag_time / 2;
  for (Duration wait = broker_.phase("in-sync review", period);; wait = period) {
    co_await broker_.node.sleep(wait);
    for (const PartitionId partition : own_) all_[partition]->review_in_sync(true);
  }
}

void Replicas::tick() {
  if (proposing_ || quorum_.controller() == no_broker) return;
  const auto proposes = [&](PartitionId partition) {
    return all_[partition]->proposal().has_value();
  };
  if (std::ranges::any_of(own_, proposes)) broker_.node.spawn(propose_in_sync());
}

/// A proposal stands until the metadata has a new version of its partition.
Task<> Replicas::propose_in_sync() {
  AlterPartitions request;
  request.basis = broker_.metadata;
  for (const PartitionId partition : own_) {
    if (const auto in_sync = all_[partition]->proposal())
      request.in_sync.emplace_back(partition, *in_sync);
  }
  proposing_ = true;
  co_await call<Log>(broker_.node.endpoint(), broker_.node.nodes()[quorum_.controller()], request,
                     broker_.parameters.controller_timeout / 2);
  proposing_ = false;
}

// ---- as a follower ------------------------------------------------------------------------------

FetchPosition Replicas::receive(const FetchedPartition& part, std::span<const Entry> entries) {
  PartitionLog& log = all_[part.partition]->log();
  if (part.status == Status::deleted) {
    log.restart_at(part.next);
  } else if (part.status == Status::diverged) {
    const bool by_epoch = broker_.parameters.leader_epochs && part.from.last_epoch != no_epoch;
    truncate(log, by_epoch ? std::min(part.next, log.end_of(part.epoch).end) : part.next);
  } else {
    // Logs that have diverged unnoticed differ in the bounds of their batches, too.
    if (!entries.empty()) truncate(log, entries.front().base);
    for (const Entry& entry : entries) log.append(entry, broker_.now());
    log.skip_to(part.next);
    log.set_high_watermark(std::max(log.high_watermark(), part.high_watermark));
  }
  return {log.end(), part.from.leader_epoch, log.last_epoch()};
}

Task<> Replicas::digest(Bytes size) {
  if (size > 0 && page_cache_.add(size)) co_await page_cache_.settle();
}

void Replicas::truncate(PartitionLog& log, Offset offset) {
  const std::uint64_t records = log.truncate(offset);
  if (records > 0) broker_.node.emit(truncated_records, records);
}

// ---- in the background --------------------------------------------------------------------------

Task<> Replicas::maintain_logs() {
  constexpr int seconds_between_checkpoints = 5;
  constexpr Duration session_lifetime = std::chrono::minutes(2);
  for (int second = 1;; ++second) {
    co_await broker_.node.sleep(std::chrono::seconds(1));
    for (const PartitionId partition : own_) {
      PartitionLog& log = all_[partition]->log();
      if (second % seconds_between_checkpoints == 0) log.checkpoint();
      if (broker_.parameters.cleanup == Cleanup::remove) {
        log.apply_retention(broker_.now(), broker_.monitor);
      } else if (log.needs_compaction()) {
        co_await page_cache_.flush();
        log.compact(broker_.monitor);
      }
    }
    for (auto each = sessions_.begin(); each != sessions_.end();) {
      FetchSession& session = each->second;
      const bool expired = session.requests == 0 && broker_.now() - session.used > session_lifetime;
      if (expired) clear(session);
      each = expired ? sessions_.erase(each) : std::next(each);
    }
  }
}

}  // namespace faultline::commit_log
