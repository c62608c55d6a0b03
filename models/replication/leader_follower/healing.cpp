// Coming back: snapshots for those who missed too much, values of a side that was cut off, and
// nodes without a memory.
#include <algorithm>
#include <memory>
#include <utility>

#include "models/replication/leader_follower/leader_follower.hpp"
#include "sim/components/replication/overruled_writes.hpp"

namespace faultline::leader_follower {

namespace {
/// The session of entries that a merge writes.
constexpr std::uint32_t merging_session = 0xffffffff;
/// How many settled conflicts a leader remembers, so that no two reports of one count twice.
constexpr std::size_t most_settled = 1U << 20U;
}  // namespace

// ---- snapshots ----------------------------------------------------------------------------------

Task<> LeaderFollower::send_snapshot(EndpointId to) {
  followers_.at(to).in_snapshot = true;
  const Term term = this->term();
  auto image = std::make_shared<Image>(disk().image());
  if (disk().has_first_rows) image->size += copy_.unwritten_beside(image->table);
  if (parameters_.shared_storage == true) image->size = 0;  // All nodes read the same volume.
  if (copy_.is_used()) {
    const bool copied = co_await copy_.send(to, std::exchange(image->size, 0));
    if (!leadership_.leads(term)) co_return;
    followers_.at(to).in_snapshot = copied;
    if (!copied) co_return;  // the next refusal tries again
  }
  const Duration patience = call_timeout() + patience_to_send(image->size);
  const Snapshot snapshot(reign_for(followers_.at(to)), std::move(image));
  const auto installed =
      co_await copy_.finish<LeaderFollower>(to, snapshot, patience, call_timeout());
  if (!leading() || this->term() != term) co_return;
  Follower& receiver = followers_.at(to);
  receiver.in_snapshot = false;
  receiver.probing = true;
  if (!installed || installed->match == 0) co_return;  // the next refusal tries again
  receiver.installed = now();
  receiver.match = std::max(receiver.match, installed->match);
  receiver.next = receiver.match + 1;
  advance_commit();
  if (receiver.next <= followers_.shippable()) stream(receiver);
}

Task<Installed> LeaderFollower::on(EndpointId from, Snapshot snapshot) {
  if (!follow(from, snapshot.reign)) co_return Installed{term(), 0};
  const Image& image = *snapshot.image;
  const Index end = image.end.index;
  if (end > link_.verified || (end == link_.verified && link_.parted) || lacks_first_rows()) {
    const Index common = log().common_with(image.epochs, end);
    if (stop_if_ahead(log().common_with(image.epochs, snapshot.reign.last))) {
      co_return Installed{term(), 0};
    }
    discard_beyond(common);
    if (common < end || log().last() > end) {
      recovery_.count_entries(end - common);
      Table& table = disk().table;
      for (const Change& change :
           parameters_.available() ? table.merge(image) : table.replace(image)) {
        replay_.announce(change);
      }
      for (const auto& [key, stored] : image.table) {
        replay_.observe(stored.stamp);
      }
      disk().log.restart(end, image.epochs);
      writer_->truncate(end);
    }
    link_.early.clear();
    replay_.queue().truncate(0);
    link_.streaming = true;
    link_.parted = false;
    link_.verified = end;
    commit_ = end;
    replay_.set_leader_commit(end);
    if (parameters_.replay_delay() || replay_.queue().is_used()) replay_.apply_until(end);
    session_reads_.reached(committed_end());
    const Term term = this->term();
    const std::uint64_t truncations = writer_->truncations();
    co_await write_through(durable_, parameters_.durability, image.size);
    if (term != this->term() || truncations != writer_->truncations())
      co_return Installed{this->term(), 0};
    disk().has_first_rows = true;
    writer_->mark_persisted(end);
    replay_.apply_until(end);
    recovery_.note_caught_up(link_.verified);
  }
  co_return Installed{term(), std::min(writer_->persisted(), link_.verified)};
}

/// Stops replicating, as `resync` says, from a leader that has lost its own committed entries.
/// Their logs agree up to `common`. Returns whether it has stopped.
bool LeaderFollower::stop_if_ahead(Index common) {
  ReplicationSource& source = disk().source;
  if (leadership_.leader() != source.node || common >= std::min(source.commit, log().last()))
    return false;
  if (parameters_.resync == Resync::unless_empty && common > 0) return false;
  source.stopped = true;
  link_.early.clear();
  emit(replication_stopped);
  return true;
}

/// Ends the log where it parted from the leader's, even where it is already forgotten.
void LeaderFollower::discard_beyond(Index common) {
  const Index kept = std::max(common, first_reversible() - 1);
  if (parameters_.available()) adopt_orphans(common);
  if (log().last() > kept) truncate(kept);
}

// ---- catching up from a peer, without a leader (election.hpp) ----------------------------------

Tail LeaderFollower::on(EndpointId, const FetchTail& fetch) {
  Tail tail;
  tail.common = log().common_with(fetch.epochs, fetch.end.index);
  if (log().end() <= fetch.end || !log().has(tail.common + 1)) return tail;
  tail.end = log().end();
  for (Index index = tail.common + 1; index <= log().last(); ++index) {
    tail.entries.push_back(log().at(index));
  }
  return tail;
}

void LeaderFollower::take_tail(const Tail& tail) {
  if (tail.entries.empty() || tail.common + 1 < first_reversible()) return;
  adopt(tail.end.term);
  if (log().last() > tail.common) truncate(tail.common);
  for (const Entry& entry : tail.entries) disk().log.append(entry);
  writer_->persist();
}

// ---- two histories become one (on_partition: availability) --------------------------------------

/// What this side wrote since the fork goes to the leader that stays.
void LeaderFollower::adopt_orphans(Index common) {
  auto& orphans = disk().orphans;
  const Table& table = disk().table;
  disk().fork.set(orphans.size() > 0 ? std::min(disk().fork.get(), common) : common);
  for (const Key key : table.keys()) {
    const Stored& stored = *table.find(key);
    if (stored.index > common) orphans.put(key, Orphan{key, stored});
  }
  if (!handing_over_ && orphans.size() > 0) spawn(hand_over_orphans());
}

Task<> LeaderFollower::hand_over_orphans() {
  handing_over_ = true;
  auto& orphans = disk().orphans;
  while (orphans.size() > 0) {
    auto values = std::make_shared<std::vector<Orphan>>();
    for (const Key key : orphans.keys()) values->push_back(*orphans.find(key));
    bool taken = false;
    if (leading()) {
      merge(disk().fork.get(), *values);
      taken = true;
    } else if (leadership_.leader()) {
      const HandOver message(disk().fork.get(), values);
      const Duration patience = parameters_.timeout + time_to_send(message.bytes());
      const auto answer = co_await call(*leadership_.leader(), message, patience);
      taken = answer && answer->taken;
    }
    if (taken) {
      for (const Orphan& orphan : *values) {
        const Orphan* now_kept = orphans.find(orphan.key);
        if (now_kept != nullptr && now_kept->stored.stamp == orphan.stored.stamp) {
          orphans.erase(orphan.key);
        }
      }
    } else {
      co_await sleep(parameters_.heartbeat);
    }
  }
  handing_over_ = false;
}

HandedOver LeaderFollower::on(EndpointId, const HandOver& hand_over) {
  if (!leading()) return {false};
  merge(hand_over.common, *hand_over.orphans);
  return {true};
}

/// The later writer wins. Where both sides wrote a key since they parted, neither knew of the
/// other: that is a conflict.
void LeaderFollower::merge(Index common, const std::vector<Orphan>& orphans) {
  for (const Orphan& orphan : orphans) {
    const Stored* known = disk().table.find(orphan.key);
    const Stored mine = known != nullptr ? *known : Stored{};
    const bool same = mine.value == orphan.stored.value;
    // A leader's own orphan is in its table, but not in its log, from which the others would learn
    // it.
    if (same && disk().orphans.find(orphan.key) == nullptr) continue;
    const bool theirs_wins = same || mine.value == nil || mine.stamp < orphan.stored.stamp;
    const bool concurrent = !same && mine.value != nil && mine.index > common;
    const Value loser = theirs_wins ? mine.value : orphan.stored.value;
    if (concurrent && settled_.size() < most_settled && settled_.insert(loser).second) {
      emit(EventKind::conflict, orphan.key);
      OverruledWrites::of(context_.endpoint().world()).add(loser);
    }
    if (!theirs_wins) continue;
    Entry entry;
    entry.key = orphan.key;
    entry.value = orphan.stored.value;
    entry.size = orphan.stored.size;
    entry.stamp = orphan.stored.stamp;
    entry.session = merging_session;
    append(entry);
  }
}

// ---- a node without a memory --------------------------------------------------------------------

/// Viewstamped Replication Revisited, section 4.3. Any majority that this node may have helped to
/// form shares a node with those who answer here, so the term it learns is no older than its
/// promises.
Task<> LeaderFollower::recover() {
  recovery_.begin();
  for (;;) {
    const std::size_t needed = group_.voters().size() - group_.voters().size() / 2;
    auto answers = ask(group_.peers(), Recall{});
    const bool all = co_await answers.all(poll_timeout(context_, parameters_));
    Term newest = term();
    std::size_t knowing = 0;
    for (const auto& [node, recalled] : answers) {
      newest = std::max(newest, recalled.term);
      if (recalled.knows && group_.member(node).votes) ++knowing;
    }
    leadership_.recall_term(newest);
    // An only leader must not use a term again that it has forgotten: it waits for all its
    // followers.
    const bool is_only_leader = !parameters_.elects() && group_.appointment().leader == self();
    if (!parameters_.self_governed() ||
        (parameters_.fenced() ? knowing >= needed : all || !is_only_leader))
      break;
    co_await sleep(parameters_.heartbeat);
  }
  recovery_.end(parameters_.fenced() && group_.own().has_data);
  if (!group_.own().has_data) disk().member.set(true);
  failover_->join(false);
}

Task<> LeaderFollower::sync_and_join() {
  recovery_.begin();
  co_await writer_->sync_after_crash();
  recovery_.end(false);
  failover_->join(false);
}

Recalled LeaderFollower::on(EndpointId, const Recall&) { return {term(), !recovery_.recovering()}; }

}  // namespace faultline::leader_follower
