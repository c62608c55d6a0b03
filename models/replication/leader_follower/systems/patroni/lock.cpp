#include "models/replication/leader_follower/systems/patroni/lock.hpp"

#include <algorithm>
#include <utility>

#include "sim/model/leader_events.hpp"

namespace faultline::leader_follower {
namespace {

constexpr Reason demotion{
    Reason::Role::change,
    "{node} demoted itself, since it could not renew its lease in {upstream}"};
constexpr Reason needless_demotion{Reason::Role::change, demotion.text, "failsafe_mode", "true"};
constexpr Reason election_after_demotion{
    Reason::Role::change,
    "{node} was elected leader; the primary had demoted itself, since it could not renew its lease "
    "in {upstream}",
    "failsafe_mode", "true"};
constexpr Reason election_across_regions{
    Reason::Role::change, "{node} was promoted, which moved the primary to another region",
    "promote_in"};

constexpr EventKind demoted = lock_lost.with(demotion);
constexpr EventKind demoted_needlessly = lock_lost.with(needless_demotion);
constexpr EventKind elected_after_demotion =
    EventKind::leader_elected.with(election_after_demotion);
constexpr EventKind elected_across_regions =
    EventKind::leader_elected.with(election_across_regions);

}  // namespace

Lock::Lock(const FailoverContext& context) : FailoverProtocol(context) {
  if (!context_.service().upstreams.empty()) store_.emplace(context_, store_timeout());
  if (parameters_.shared_storage == true) volume_.emplace(context, lock_);
  if (parameters_.min_acks) connections.keep(nodes());
}

void Lock::started(bool first_boot) {
  if (has_session()) spawn(keep_session());
  if (parameters_.min_acks && group.members().acks() > 0) spawn(renew_member_key());
  if (first_boot) return;
  if (*parameters_.failsafe_mode && lock_.holder != self()) promise_not_to_compete();
  if (is_own() && !parameters_.restarts_empty()) spawn(hold_while_starting());
}

void Lock::join(bool) {
  if (lock_.term == 0 && lock_.holder == self()) return take_lock(group.peers());
  // Nothing fences an unfenced leader that is back in time, whatever it has lost.
  if (!parameters_.fenced() && parameters_.restarts_empty() && lock_.holder == self() &&
      context_.elapsed() < expiry()) {
    take_lock(group.peers());
    return report_empty_leader();
  }
  watch_leader();
}

/// A node objects to a candidate whose log is older than its own. Without synchronous replication
/// it does so only if it could take the lock itself. So does a leader whose lease ran out while
/// the store was away, and a preferred node with the same log. Term 0 says that it has no data.
Task<Vote> Lock::vote(EndpointId candidate, VoteRequest request) {
  if (!recovery.has_its_log() || !group.own().has_data) co_return Vote{0, true};
  const Term term = has_lost_own_writes(self(), log()) ? 0 : request.term;
  const bool outranks = request.end == writer.persisted_end() && !request.switchover &&
                        group.own().preferred && !group.member(candidate).preferred;
  bool objects = request.end < writer.persisted_end();
  if (objects ? group.members().acks() == 0 : outranks || (store_ && leadership.leading())) {
    if (!replica.may_lead()) co_return Vote{term, true};
    objects = co_await reaches_store(poll_timeout() / 4);
  }
  co_return Vote{term, !objects};
}

Vote Lock::on(EndpointId, const FailsafeCheck& check) {
  const bool confirms =
      !recovery.recovering() && !leadership.leading() && check.term >= leadership.term();
  if (confirms) promise_not_to_compete();
  return {leadership.term(), confirms};
}

/// A demotion is needless if every follower still answers.
const EventKind* Lock::reason_to_step_down() {
  if (!lease_has_ended()) return nullptr;
  lock_.demoted |= lock_.term == leadership.term();
  if (!store_) return &lock_lost;
  const Time recently = followers.recently();
  const bool needless = !failsafe_ && std::ranges::all_of(followers, [&](const Follower& each) {
    return each.contact >= recently || !group.member(each.node).is_present();
  });
  if (lock_.term == leadership.term()) lock_.demoted_needlessly = needless;
  return needless ? &demoted_needlessly : &demoted;
}

bool Lock::lease_holds() const {
  Duration usable = usable_lease(lease_, parameters_.clock_drift);
  if (flawed(Flaw::overlong_lease)) usable = lease_;  // the flaw: trusts every clock
  return now() < renewed_ + usable || is_unaware();
}

void Lock::log_written() {
  if (volume_) spawn(volume_->write(leadership.term(), writer.persisted()));
}

Index Lock::acknowledged() const {
  if (parameters_.fenced() && lease_has_ended()) return 0;  // others may be competing for the lock
  const Index replicated = followers.acknowledged_by(acks_);
  return volume_ ? std::min(replicated, volume_->last()) : replicated;
}

void Lock::follower_leaves() {
  if (parameters_.min_acks) spawn(run_loop(leadership.term()));
}

/// Without the store no node could take over.
Task<bool> Lock::can_hand_over() {
  const Term term = leadership.term();
  const bool renewed = co_await renew();
  if (!renewed || !has_leases()) co_return renewed;
  co_return co_await write_status(term);
}

void Lock::members_changed() {
  if (!leadership.leading() || lock_.term != leadership.term()) return;
  if (parameters_.min_acks) return follower_leaves();
  FailoverProtocol::members_changed();
  lock_.standbys = choose_standbys({}, {});
  lock_.acks = acks_ = std::min(lock_.standbys.size(), group.members().acks());
}

/// patronictl failover. The lock of the old leader still has to expire.
bool Lock::promote_by_hand() {
  lock_.candidate = self();
  return true;
}

void Lock::release(std::optional<EndpointId> chosen) {
  if (lock_.term != leadership.term()) return;
  lock_.candidate = chosen;
  lock_.expires = context_.elapsed() + parameters_.switchover_time.value_or(Duration::zero());
  lock_.released = true;
}

void Lock::take_over(Term term) {
  if (term != leadership.term()) return;
  promised_until_ = Time::min();
  heir_of_ = term;
  watch_leader();
}

/// Returns the timeout of one request to a deployed store. Patroni divides retry_timeout among
/// etcd's members. A smaller or larger store counts as one of the usual 3 to 5.
Duration Lock::store_timeout() const {
  const auto& stores = context_.service().upstreams;
  if (stores.empty()) return poll_timeout();
  return *parameters_.retry_timeout /
         std::clamp<std::int64_t>(std::ssize(stores.front().nodes), 3, 5);
}

/// Whether this node could keep the lock now.
Task<bool> Lock::reaches_store(Duration timeout) {
  return has_leases() ? store_->renews_lease(timeout) : writes_lock(timeout);
}

/// Whether it may change the lock now.
Task<bool> Lock::writes_lock(Duration timeout) {
  if (!store_) return reaches_coordinator(context_, group.voters(), timeout);
  return store_->commits(++lock_.writes, timeout);
}

Time Lock::expiry() const {
  if (!store_ || lock_.released || lock_.deleted) return lock_.expires;
  // The election with which the store begins a run stands for one long ago.
  const Time restarted = store_->leases_restarted();
  if (restarted < Time{} + std::min<Duration>(*parameters_.loop_wait, std::chrono::seconds(1)))
    return lock_.expires;
  return std::max(lock_.expires, restarted + *parameters_.ttl);
}

/// Followers watch the key, and learn at once that it is gone. A leader that has restarted
/// finds the lock still its own, and need not wait.
Task<> Lock::watch(std::uint64_t watch) {
  for (Duration pause{0};;) {
    // Its holder may delete it early.
    const Duration left = std::min(expiry() - context_.elapsed(), poll_timeout());
    if (!is_own()) pause = std::max(pause, left);
    co_await sleep(pause);
    if (watch != watch_) co_return;
    pause = Duration::zero();
    if (!is_free()) continue;
    co_await compete();
    if (watch != watch_) co_return;
    pause = parameters_.heartbeat;
  }
}

bool Lock::may_compete() const {
  // The others leave the operator's candidate one pass of its loop.
  const bool gives_way = lock_.candidate.value_or(self()) != self() && !is_own() &&
                         context_.elapsed() < expiry() + *parameters_.loop_wait;
  return !gives_way && recovery.has_its_log() && !leadership.leading() && replica.may_lead() &&
         is_free() && now() >= promised_until_;
}

Task<> Lock::compete() {
  if (!may_compete()) co_return;
  const Term term = lock_.term;
  const Time expires = lock_.expires;
  const bool reaches = co_await reaches_store(store_timeout());
  if (!reaches || !may_compete()) co_return;
  // Without synchronous standbys, the operator's candidate is promoted whatever it lacks.
  const bool is_forced = lock_.candidate == self() && group.members().acks() == 0;
  if (lags_too_far() && !is_forced) {
    if (std::exchange(lagged_in_, term) != term) emit(promotion_refused);
    co_return;
  }
  std::vector<EndpointId> rivals = group.peers();
  if (is_forced) rivals.clear();
  if (heir_of_ == term) std::erase(rivals, lock_.holder);  // It may have stopped by now.
  auto votes = ask(rivals, VoteRequest{term + 1, writer.persisted_end(), true, lock_.released});
  co_await votes.all(poll_timeout());
  if (votes.accepted() < votes.size() && !resumes_promotion()) co_return;
  std::vector<EndpointId> compared;
  for (const auto& [peer, vote] : votes) {
    if (vote.term > 0) compared.push_back(peer);
  }
  if (store_) {
    const bool written = co_await writes_lock(store_timeout());
    if (!written) co_return;
  }
  if (may_compete() && lock_.term == term && lock_.expires == expires &&
      has_every_write(compared)) {
    take_lock(compared);
  }
}

/// Whether a power loss undid this node's promotion before it had named a synchronous standby. No
/// other node may lead then, and Patroni promotes the holder whatever the others' logs contain.
bool Lock::resumes_promotion() const {
  return is_own() && group.members().acks() > 0 && lock_.standbys.empty() && disk().member.get() &&
         parameters_.durability == Durability::fsync && has_lost_own_writes(self(), log());
}

bool Lock::lags_too_far() const {
  return lock_.holder != self() && writer.persisted() < lock_.min_log;
}

/// Goes back by maximum_lag_on_failover. 0 if no follower is that far behind.
Index Lock::shortest_promotable_log() const {
  if (!parameters_.maximum_lag_on_failover) return 0;
  Index shortest = writer.persisted();
  for (const Follower& each : followers) {
    if (each.has_data) shortest = std::min(shortest, each.match);
  }
  Bytes lag = 0;
  for (Index index = writer.persisted(); index > shortest && log().has(index); --index) {
    lag += log().at(index).bytes();
    if (lag > *parameters_.maximum_lag_on_failover) return index;
  }
  return 0;
}

/// Whether a log that is as new as those of `compared` has all that was acknowledged.
bool Lock::has_every_write(const std::vector<EndpointId>& compared) const {
  const auto is_known = [&](EndpointId each) {
    return each == self() || std::ranges::contains(compared, each);
  };
  if (volume_) return volume_->can_recover();
  if (group.members().acks() == 0 || heir_of_ == lock_.term || resumes_promotion()) return true;
  if (is_known(lock_.holder) && !has_lost_own_writes(self(), log())) return true;
  if (compared.size() + 1 == group.members().count(&Member::has_data)) return true;
  const auto known = static_cast<std::size_t>(std::ranges::count_if(lock_.standbys, is_known));
  return known + lock_.acks > lock_.standbys.size();
}

/// `present`: the peers that are known to be up.
void Lock::take_lock(const std::vector<EndpointId>& present) {
  if (volume_) volume_->recover();
  const EventKind& election = election_event();
  const std::vector<EndpointId> standbys = choose_standbys(present, {});
  acks_ = std::min(standbys.size(), group.members().acks());
  // Named standbys may lack writes of earlier terms, until record_standbys() finds otherwise.
  const bool are_in_sync = !parameters_.min_acks || lock_.term == 0;
  lock_ = {.term = lock_.term + 1,
           .holder = self(),
           .expires = context_.elapsed() + *parameters_.ttl,
           .standbys = are_in_sync ? standbys : std::vector<EndpointId>(),
           .acks = are_in_sync ? acks_ : 0,
           .writes = lock_.writes};
  read_settings();
  renewed_ = recorded_ = now();
  commit_at_renewal_ = 0;
  replica.adopt(lock_.term);
  ++watch_;
  replica.begin_reign(election, &standbys);
  // A run begins at any point of the cycle.
  const double share = context_.elapsed() == Time{} ? random().uniform(0, 1) : 1;
  const Duration first = from_seconds(share * seconds(loop_wait_));
  renewed_ -= loop_wait_ - first;
  lock_.expires -= loop_wait_ - first;
  spawn(keep_lease(leadership.term(), are_in_sync ? first : std::min(first, store_timeout())));
}

/// With what a diagnosis should say of it.
const EventKind& Lock::election_event() const {
  if (lock_.released) return elected_in_switchover;
  if (lock_.candidate == self()) return promoted_by_hand;
  if (lock_.holder == self() && lock_.term > 0 && !lock_.demoted_needlessly) {
    return leader_resumed;
  }
  if (!store_) return EventKind::leader_elected;
  if (lock_.demoted_needlessly) return elected_after_demotion;
  const std::vector<std::uint32_t>& regions = context_.service().regions;
  const bool moves = regions[context_.number_of(lock_.holder)] != regions[context_.number()];
  return moves ? elected_across_regions : EventKind::leader_elected;
}

}  // namespace faultline::leader_follower
