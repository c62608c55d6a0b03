// How entries travel: the leader's side and the follower's side.
#include <algorithm>
#include <memory>
#include <utility>

#include "models/replication/leader_follower/leader_follower.hpp"

namespace faultline::leader_follower {

namespace {
/// Entries that overtook their predecessors wait for them, up to this many; the rest is sent again.
constexpr std::size_t most_early = 4096;
}  // namespace

// ---- the leader ---------------------------------------------------------------------------------

/// Writes `entry` at the end of the log and sends it to all followers that have what comes before.
Index LeaderFollower::append(Entry entry) {
  entry.term = term();
  disk().log.append(entry);
  const Index index = log().last();
  ship(index);
  if (parameters_.log_flush_interval && entry.value != nil) {
    writer_->buffer();
  } else {
    writer_->persist();
  }
  trim_log();
  return index;
}

/// The leader has written its log up to `index`.
void LeaderFollower::ship(Index index) {
  if (!writer_->may_ship(index)) {
    awaiting_sync_.push_back(index);
    return;
  }
  // Followers that wait for the commit lag only from then on.
  if (!parameters_.keeps_sessions()) replay_.progress().advance(index, context_.elapsed());
  if (parameters_.shipping_delay()) {
    spawn(ship_later(index, ship_delays_.draw(context_, *parameters_.shipping_delay())));
  } else {
    ship_now(index);
  }
}

Task<> LeaderFollower::ship_later(Index index, Duration delay) {
  const Term written_in = term();
  co_await sleep(delay);
  if (leading() && term() == written_in && index > followers_.shippable()) ship_now(index);
}

/// Sends the new entries to the followers that have been sent all before them.
void LeaderFollower::ship_now(Index index) {
  const Index before = followers_.shippable();
  followers_.allow_shipping(index);
  for (Follower& follower : followers_) {
    if (follower.next > before && follower.next <= index) stream(follower);
  }
}

void LeaderFollower::log_written() {
  if (leading()) {
    failover_->log_written();
    while (!awaiting_sync_.empty() && writer_->may_ship(awaiting_sync_.front())) {
      ship(awaiting_sync_.front());
      awaiting_sync_.pop_front();
    }
    advance_commit();
  } else if (leadership_.leader()) {
    replay_.replay(std::min(writer_->applicable(), link_.verified));
    acknowledge(*leadership_.leader());
  }
}

/// Sends the next entries: one while the follower keeps up, a batch when it is behind.
void LeaderFollower::stream(Follower& follower) {
  if (follower.in_snapshot || !follower.has_data) return;
  const Index last = followers_.shippable();
  if (!log().has(follower.next) || (!copy_.holds_log() && !retains(follower.next))) {
    spawn(send_snapshot(follower.node));
    return;
  }
  if (follower.match < follower.bundle) wait_for_bundle(follower);
  const Reign head = reign_for(follower);
  follower.entries_sent = head.sent;
  const Index most = follower.next + static_cast<Index>(parameters_.catch_up_batch) - 1;
  Index end = follower.next;
  for (Bytes size = log().at(end).bytes(); end < std::min(last, most) && size < most_at_once;) {
    size += log().at(++end).bytes();
  }
  if (follower.next == end) {
    tell(follower.node, Append(head, log().at(end)));
  } else {
    auto batch = std::make_shared<Append::Batch>();
    for (Index index = follower.next; index <= end; ++index) batch->push_back(log().at(index));
    tell(follower.node, Append(head, std::move(batch)));
  }
  if (!follower.probing) follower.next = end + 1;  // does not wait for the answer
}

Reign LeaderFollower::reign_for(const Follower& follower) const {
  Reign reign;
  reign.term = term();
  reign.previous = {log().term_at(follower.next - 1), follower.next - 1};
  reign.commit = parameters_.has_majority_reads() ? disk().majority_commit : commit_;
  reign.last = log().last();
  reign.sent = now();
  if (parameters_.available()) reign.standing = standing();
  return reign;
}

void LeaderFollower::broadcast_heartbeat() {
  for (const Follower& follower : followers_) {
    if (follower.has_data || group_.member(follower.node).is_present())
      tell(follower.node, Heartbeat{reign_for(follower), log().first()});
  }
}

void LeaderFollower::on(EndpointId from, const Followed& answer) {
  if (answer.term > term()) {
    if (!parameters_.elects() && group_.appointment().leader != self()) {
      adopt(answer.term);  // An operator has promoted another node.
    } else if (!parameters_.elects()) {
      if (leading()) outbid(answer.term);  // our disk was lost; the followers remember our past
    } else if (leading() && !failover_->yields()) {
      followers_.at(from).follows_another = true;
      failover_->contradicted();
    } else if (!parameters_.available()) {
      adopt(answer.term);
    } else if (leading() && answer.standing < standing()) {
      outbid(answer.term);
    }
    return;
  }
  if (!leading() || answer.term < term() || answer.kind == Followed::Kind::follows_another) return;
  Follower& sender = followers_.at(from);
  followers_.hear(sender, answer.sent);
  if (!std::exchange(sender.leaving, answer.leaving) && answer.leaving) {
    failover_->follower_leaves();
  }
  if (answer.kind != Followed::Kind::has_it) {
    step_back(sender, answer);
    return;
  }
  sender.probing = false;
  if (!answer.counts) {
    sender.counted = sender.counted.value_or(sender.match);
  } else if (std::exchange(sender.counted, std::nullopt)) {
    advance_commit();
  }
  const bool progress = answer.match > sender.match;
  if (progress) {
    followers_.advance(sender, answer.match);
    advance_commit();
  }
  const bool waits = sender.next <= followers_.shippable() && sender.match + 1 == sender.next;
  const bool silent = answer.sent > sender.entries_sent && !lacks_bundle(sender);
  if (waits && (progress || silent)) stream(sender);
}

/// A follower does not have what should come before: goes back to where the logs may agree.
void LeaderFollower::step_back(Follower& follower, const Followed& refusal) {
  if (follower.in_snapshot || lacks_bundle(follower)) return;
  if (refusal.kind == Followed::Kind::needs_snapshot) {
    if (refusal.sent <= follower.installed) return;  // it has one by now
    follower.match = 0;
    spawn(send_snapshot(follower.node));
    return;
  }
  // In a probe `next` stands still, so a refusal of anything else answers an earlier message.
  const bool late = follower.probing
                        ? refusal.refused + 1 != follower.next
                        : refusal.refused <= follower.match && refusal.hint.index >= follower.match;
  if (late) return;  // we know better by now
  const Index agreed = log().agreement_below(refusal.hint).index;
  follower.match = std::min(follower.match, agreed);
  follower.next = agreed + 1;
  follower.probing = true;
  if (copy_.holds_log() && refusal.reconnected && !retains(follower.next)) {
    spawn(send_snapshot(follower.node));
  } else if (follower.next <= followers_.shippable()) {
    stream(follower);
  }
}

/// Up to where this node and enough followers have the log. With a sync in the background, one more
/// follower can stand in for this node's disk.
Index LeaderFollower::committable() const {
  const Index with_leader = std::min(writer_->accepted(), failover_->acknowledged());
  if (writer_->waits().applying || followers_.acks_timed_out()) return with_leader;
  const std::size_t acks = followers_.required_acks() + 1;
  const auto followers = std::ranges::count_if(followers_, &Follower::waited_for);
  return std::cmp_less(followers, acks) ? with_leader
                                        : std::max(with_leader, followers_.acknowledged_by(acks));
}

/// An entry is committed, and its client told so, when enough nodes have it.
void LeaderFollower::advance_commit() {
  // A new leader first applies what it had received as a follower.
  if (!leading() || replay_.has_backlog()) return;
  if (parameters_.read_uncommitted) {
    replay_.apply_until(writer_->applicable());
    applications_.reached(writer_->applicable());
  }
  const Index reached = committable();
  if (parameters_.has_majority_reads()) advance_majority_commit(reached);
  if (reached <= commit_ || reached < leadership_.reign_start()) return;
  commit_ = reached;
  replay_.apply_until(commit_);
  commits_.reached(commit_);
  session_reads_.reached(committed_end());
  if (parameters_.keeps_sessions()) announce_commit(commit_);  // only then do followers wait for it
}

void LeaderFollower::advance_majority_commit(Index committed) {
  const Index reached =
      std::min(committed, followers_.acknowledged_by(group_.members().majority_acks()));
  if (reached <= disk().majority_commit || reached < leadership_.reign_start()) return;
  disk().majority_commit = reached;
  if (*parameters_.read_from != ReadFrom::leader) announce_commit(reached);
}

void LeaderFollower::announce_commit(Index index) {
  for (const Follower& each : followers_) {
    if (each.has_data) tell(each.node, Commit{term(), index});
  }
}

// ---- the follower -------------------------------------------------------------------------------

bool LeaderFollower::follow(EndpointId from, const Reign& reign) {
  if (recovery_.recovering() || disk().source.refuses(from) || !failover_->may_follow())
    return false;
  if (parameters_.available() && leadership_.leader() != from &&
      (leading() || leadership_.hears_leader()) && !outranked_by(reign)) {
    if (leading() && reign.term > term()) outbid(reign.term);
    refuse_to_follow(from);
    return false;
  }
  const bool past = reign.term < term() && !flawed(Flaw::unfenced);  // the flaw: follows it again
  if (past || (leading() && reign.term <= term())) {
    if (leadership_.leader() != from) refuse_to_follow(from);
    return false;
  }
  if (leading() && !failover_->yields()) return false;
  adopt(reign.term);
  if (!leadership_.hears_leader()) link_.commit_at_join = reign.commit;
  const Time heard = leadership_.last_heard();
  leadership_.hear_leader();
  if (leadership_.last_heard() > heard + replication::connection_timeout) link_.streaming = false;
  if (leadership_.leader() != from) {
    feedback_->change_leader(from, heard);
    leadership_.set_leader(from);
    link_ = {.commit_at_join = reign.commit, .sent = Time::min()};
    failover_->watch_leader();
    if (parameters_.available() && !handing_over_ && disk().orphans.size() > 0)
      spawn(hand_over_orphans());
  }
  link_.standing = reign.standing;
  link_.sent = std::max(link_.sent, reign.sent);
  recovery_.meet_leader(reign.last);
  return true;
}

/// Fences off a leader of the past, and tells it of the present.
void LeaderFollower::refuse_to_follow(EndpointId from) {
  Followed refusal;
  refusal.term = term();
  refusal.kind = Followed::Kind::follows_another;
  refusal.standing = standing();
  tell(from, refusal);
}

bool LeaderFollower::fits(const Position& previous) const {
  if (previous.index > log().last()) return false;
  if (flawed(Flaw::skips_the_check)) return true;  // the flaw: whatever stands there
  return log().term_at(previous.index) == previous.term;
}

void LeaderFollower::on(EndpointId from, const Heartbeat& heartbeat) {
  if (writer_->waits().server && writer_->has_waited_for_disk(parameters_.heartbeat)) return;
  const Reign& reign = heartbeat.reign;
  if (!follow(from, reign)) return;
  link_.retained_from = heartbeat.first;
  if (!group_.own().has_data) {
    acknowledge(from);
  } else if (lacks_first_rows()) {
    refuse_entries(from, reign, Followed::Kind::needs_snapshot);
  } else if (fits(reign.previous)) {
    link_.gap_after.reset();
    link_.streaming |= reign.previous.index == reign.last;
    advance(reign.commit, reign.previous.index);
    acknowledge(from, /*by_heartbeat=*/true);
  } else if (reign.previous.index <= log().last() || link_.gap_after == log().last()) {
    refuse_entries(from, reign, Followed::Kind::lacks_previous);
  } else {
    link_.gap_after = log().last();  // the heartbeat may have overtaken entries: wait for one more
    acknowledge(from);
  }
}

void LeaderFollower::on(EndpointId from, const Append& append) {
  const Reign& reign = append.reign;
  if (!follow(from, reign)) return;
  if (lacks_first_rows()) {
    refuse_entries(from, reign, Followed::Kind::needs_snapshot);
    return;
  }
  if (reign.previous.index > log().last() && link_.verified > 0) {
    if (link_.early.size() < most_early) link_.early.emplace(reign.previous.index, append);
    return;
  }
  if (!fits(reign.previous)) {
    refuse_entries(from, reign, Followed::Kind::lacks_previous);
    return;
  }
  if (!place(append)) {
    if (disk().source.refuses(from)) return;
    link_.parted = true;
    refuse_entries(from, reign, Followed::Kind::needs_snapshot);
    return;
  }
  link_.streaming = true;
  take_early();
  trim_log();
  if (writer_->persisted() >= link_.verified) {
    acknowledge(from);
  } else {
    writer_->persist();
  }
}

void LeaderFollower::on(EndpointId from, const Commit& commit) {
  if (leadership_.leader() != from || commit.term != term()) return;
  advance(commit.index, link_.verified);
}

/// Puts the entries where they belong; what is there and differs is from a deposed leader. False if
/// the logs part where this one is already forgotten, or if replication has stopped.
bool LeaderFollower::place(const Append& append) {
  Index index = append.reign.previous.index;
  for (std::size_t i = 0; i < append.count(); ++i) {
    const Entry& entry = append.entry(i);
    ++index;
    if (index <= log().last()) {
      if (log().term_at(index) == entry.term) continue;
      if (stop_if_ahead(index - 1) || index < first_reversible()) return false;
      truncate(index - 1);
    }
    disk().log.append(entry);
    recovery_.count_entries(1);
  }
  if (parameters_.durability == Durability::memory) writer_->mark_persisted(log().last());
  advance(append.reign.commit, index);
  return true;
}

void LeaderFollower::take_early() {
  while (!link_.early.empty() && link_.early.begin()->first <= log().last()) {
    const auto next = link_.early.extract(link_.early.begin());
    if (fits(next.mapped().reign.previous)) place(next.mapped());
  }
}

void LeaderFollower::refuse_entries(EndpointId from, const Reign& reign, Followed::Kind kind) {
  Followed refusal;
  refusal.term = term();
  refusal.kind = kind;
  refusal.reconnected = !link_.streaming;
  refusal.refused = reign.previous.index;
  refusal.hint = log().agreement_below(reign.previous);
  refusal.sent = link_.sent;
  tell(from, refusal);
}

/// This log equals the leader's up to `verified`: shows what it says.
void LeaderFollower::advance(Index commit, Index verified) {
  link_.verified = std::max(link_.verified, verified);
  link_.announced_commit = std::max(link_.announced_commit, commit);
  replay_.set_leader_commit(
      std::max(replay_.leader_commit(), std::min(link_.announced_commit, link_.verified)));
  if (parameters_.resync != Resync::always && link_.verified == log().last())
    disk().source = {*leadership_.leader(), replay_.leader_commit()};
  replay_.replay(std::min(writer_->applicable(), link_.verified));
  recovery_.note_caught_up(link_.verified);
}

void LeaderFollower::replayed(Index committed) {
  commit_ = std::max(commit_, committed);
  disk().majority_commit = std::max(disk().majority_commit, committed);
  session_reads_.reached(committed_end());
  if (!recovery_.catching_up()) recovery_.note_caught_up(link_.verified);
}

void LeaderFollower::acknowledge(EndpointId leader, bool by_heartbeat) {
  Followed answer;
  answer.term = term();
  answer.leaving = switchover_.stopping() || group_.own().state == MemberState::leaving;
  answer.counts = feedback_->counts(by_heartbeat);
  answer.match = std::min(writer_->persisted(), link_.verified);
  answer.sent = link_.sent;
  tell(leader, answer);
}

// ---- both ---------------------------------------------------------------------------------------

/// Takes entries beyond `kept` out of the log: the leader's log does not have them.
void LeaderFollower::truncate(Index kept) {
  Table& table = disk().table;
  if (parameters_.available()) {
    adopt_orphans(kept);
    if (table.applied() > kept) table.rewind(kept);
  }
  for (Index index = log().last(); index > kept; --index) {
    if (index > table.applied()) continue;
    for (const Change& change : table.take_back_further_rows()) replay_.announce(change);
    replay_.announce(table.take_back(log().at(index)));
  }
  disk().log.truncate(kept);
  writer_->truncate(kept);
  link_.verified = std::min(link_.verified, kept);
  commit_ = std::min(commit_, kept);
  disk().majority_commit = std::min(disk().majority_commit, kept);
  replay_.truncate(kept);
}

void LeaderFollower::discard_backlog() {
  if (!replay_.has_backlog()) return;
  emit(backlog_discarded, log().last() - disk().table.applied());
  truncate(disk().table.applied());
  replay_.forget_backlog();
}

/// Forgets what followers that keep up do not need; now and then, not at every entry.
void LeaderFollower::trim_log() {
  const auto kept = static_cast<Index>(parameters_.snapshot_threshold);
  if (log().last() - log().first() < 2 * kept) return;
  Index forgotten = std::min({log().last() - kept, disk().table.applied(), commit_});
  disk().table.forget(forgotten);
  if (copy_.holds_log()) {
    if (log().last() < next_trim_) return;
    next_trim_ = log().last() + (log().last() - log().first()) / 4;
    forgotten = std::min(forgotten, std::max(first_needed(), log().first()) - 1);
  }
  disk().log.forget(forgotten);
}

/// Whether a follower that lacks the log from this entry on may still catch up from it. A snapshot
/// holds what was applied, so what is not yet committed can only be sent as entries.
bool LeaderFollower::retains(Index index) const {
  const Index applied = disk().table.applied();
  const std::optional<Bytes>& bytes = parameters_.costs.retained_log;
  if (!bytes) return applied < index + static_cast<Index>(parameters_.snapshot_threshold);
  return applied < index || replication::first_retained(log(), *bytes, index) == index;
}

/// A connected follower holds on to all that it lacks, and an absent one to the retained_log.
Index LeaderFollower::first_needed() const {
  if (!leading()) return link_.retained_from;
  Index first = log().last();
  for (const Follower& each : followers_) {
    const bool is_connected = now() < each.contact + replication::connection_timeout;
    if (each.has_data && (is_connected || retains(each.match + 1)))
      first = std::min(first, each.match + 1);
  }
  return first;
}

}  // namespace faultline::leader_follower
