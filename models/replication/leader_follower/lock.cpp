#include "models/replication/leader_follower/lock.hpp"

#include <algorithm>
#include <memory>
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

Lock::Lock(LeaderFollower& node) : FailoverProtocol(node) {
  if (!context_.service().upstreams.empty()) store_.emplace(context_, store_timeout());
}

void Lock::restarted() {
  if (*parameters_.failsafe_mode && lock_.holder != node_.self()) promise_not_to_compete();
  if (is_own() && !node_.restarts_empty()) node_.spawn(hold_while_starting());
}

void Lock::started() {
  if (has_session()) node_.spawn(keep_session());
}

void Lock::join(bool) {
  if (lock_.term == 0 && lock_.holder == node_.self()) return take_lock(node_.peers_);
  // Nothing fences an unfenced leader that is back in time, whatever it has lost.
  if (!node_.fenced() && node_.restarts_empty() && lock_.holder == node_.self() &&
      context_.elapsed() < expiry()) {
    take_lock(node_.peers_);
    return node_.report_empty_leader();
  }
  watch_leader();
}

/// A node objects to a candidate whose log is older than its own. Without synchronous replication
/// it does so only if it could take the lock itself. So does a leader whose lease ran out while
/// the store was away, and a preferred node with the same log. Term 0 says that it has no data.
Task<Vote> Lock::vote(EndpointId candidate, VoteRequest request) {
  if (!node_.has_its_log() || !node_.own_member().has_data) co_return Vote{0, true};
  const Term term = lock_.holder == node_.self() && !holds_own_writes() ? 0 : request.term;
  const bool outranks = request.end == node_.persisted_end() && !request.switchover &&
                        node_.own_member().preferred && !node_.member(candidate).preferred;
  bool objects = request.end < node_.persisted_end();
  if (objects ? *parameters_.acks == 0 : outranks || (store_ && node_.leading())) {
    if (!node_.may_lead()) co_return Vote{term, true};
    objects = co_await reaches_store(node_.poll_timeout() / 4);
  }
  co_return Vote{term, !objects};
}

Vote Lock::confirm_leader(const FailsafeCheck& check) {
  const bool confirms = !node_.recovering_ && !node_.leading() && check.term >= node_.term();
  if (confirms) promise_not_to_compete();
  return {node_.term(), confirms};
}

/// A demotion is needless if every follower still answers.
const EventKind* Lock::reason_to_step_down() {
  if (!lease_has_ended()) return nullptr;
  lock_.demoted |= lock_.term == node_.term();
  if (!store_) return &lock_lost;
  const Time recently = node_.recently();
  const bool needless =
      !failsafe_ && std::ranges::all_of(node_.followers_, [&](const Follower& each) {
        return each.contact >= recently;
      });
  if (lock_.term == node_.term()) lock_.demoted_needlessly = needless;
  return needless ? &demoted_needlessly : &demoted;
}

bool Lock::lease_holds() const {
  Duration usable = usable_lease(lease_, parameters_.clock_drift);
  if (node_.flawed(Flaw::overlong_lease)) usable = lease_;  // the flaw: trusts every clock
  return node_.now() < renewed_ + usable;
}

Index Lock::acknowledged() const {
  if (node_.fenced() && lease_has_ended()) return 0;  // others may be competing for the lock
  return node_.acknowledged_by(acks_);
}

void Lock::follower_leaves() {
  if (parameters_.min_acks) node_.spawn(run_loop(node_.term()));
}

/// Without the store no node could take over.
Task<bool> Lock::can_hand_over() {
  const Term term = node_.term();
  const bool renewed = co_await renew();
  if (!renewed || !has_leases()) co_return renewed;
  co_return co_await write_status(term);
}

void Lock::release() {
  if (lock_.term != node_.term()) return;
  lock_.expires = context_.elapsed() + parameters_.switchover_time.value_or(Duration::zero());
  lock_.released = true;
}

void Lock::take_over(Term term) {
  if (term != node_.term()) return;
  promised_until_ = Time::min();
  heir_of_ = term;
  watch_leader();
}

/// Of one request to a deployed store. Patroni divides retry_timeout among etcd's members; a
/// smaller or larger store counts as one of the usual 3 to 5.
Duration Lock::store_timeout() const {
  const auto& stores = context_.service().upstreams;
  if (stores.empty()) return node_.poll_timeout();
  return *parameters_.retry_timeout /
         std::clamp<std::int64_t>(std::ssize(stores.front().nodes), 3, 5);
}

/// Whether this node could keep the lock now.
Task<bool> Lock::reaches_store(Duration timeout) {
  return has_leases() ? store_->keeps_alive(timeout) : writes_lock(timeout);
}

/// Whether it may change the lock now.
Task<bool> Lock::writes_lock(Duration timeout) {
  if (!store_) return reaches_coordinator(context_, node_.voters_, timeout);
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
    const Duration left = std::min(expiry() - context_.elapsed(), node_.poll_timeout());
    if (!is_own()) pause = std::max(pause, left);
    co_await node_.sleep(pause);
    if (watch != watch_) co_return;
    pause = Duration::zero();
    if (!is_free()) continue;
    co_await compete();
    if (watch != watch_) co_return;
    pause = parameters_.heartbeat;
  }
}

bool Lock::may_compete() const {
  return node_.has_its_log() && !node_.leading() && node_.may_lead() && is_free() &&
         node_.now() >= promised_until_;
}

Task<> Lock::compete() {
  if (!may_compete()) co_return;
  const Term term = lock_.term;
  const Time expires = lock_.expires;
  const bool reaches = co_await reaches_store(store_timeout());
  if (!reaches || !may_compete()) co_return;
  if (lags_too_far()) {
    if (std::exchange(lagged_in_, term) != term) node_.emit(promotion_refused);
    co_return;
  }
  std::vector<EndpointId> rivals = node_.peers_;
  if (heir_of_ == term) std::erase(rivals, lock_.holder);  // which may have stopped by now
  auto votes =
      node_.ask(rivals, VoteRequest{term + 1, node_.persisted_end(), true, lock_.released});
  co_await votes.all(node_.poll_timeout());
  if (votes.accepted() < votes.size()) co_return;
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

bool Lock::lags_too_far() const {
  return lock_.holder != node_.self() && node_.persisted_ < lock_.min_log;
}

/// Goes back by maximum_lag_on_failover. 0 if no follower is that far behind.
Index Lock::shortest_promotable_log() const {
  if (!parameters_.maximum_lag_on_failover) return 0;
  const Log& log = node_.log();
  Index shortest = node_.persisted_;
  for (const Follower& each : node_.followers_) {
    if (each.has_data) shortest = std::min(shortest, each.match);
  }
  Bytes lag = 0;
  for (Index index = node_.persisted_; index > shortest && log.has(index); --index) {
    lag += log.at(index).bytes();
    if (lag > *parameters_.maximum_lag_on_failover) return index;
  }
  return 0;
}

/// Whether a log that is as new as those of `compared` has all that was acknowledged.
bool Lock::has_every_write(const std::vector<EndpointId>& compared) const {
  const auto is_known = [&](EndpointId each) {
    return each == node_.self() || std::ranges::count(compared, each) > 0;
  };
  if (*parameters_.acks == 0 || heir_of_ == lock_.term) return true;
  if (lock_.holder == node_.self() ? holds_own_writes() : is_known(lock_.holder)) return true;
  if (compared.size() + 1 == node_.members_.count(&Member::has_data)) return true;
  const auto known = static_cast<std::size_t>(std::ranges::count_if(lock_.standbys, is_known));
  return known + lock_.acks > lock_.standbys.size();
}

/// `present`: the peers that are known to be up.
void Lock::take_lock(const std::vector<EndpointId>& present) {
  const EventKind& election = election_event();
  const std::vector<EndpointId> standbys = choose_standbys(present, {});
  acks_ = std::min(standbys.size(), static_cast<std::size_t>(*parameters_.acks));
  // Named standbys may lack writes of earlier terms, until record_standbys() finds otherwise.
  const bool are_in_sync = !parameters_.min_acks || lock_.term == 0;
  lock_ = {.term = lock_.term + 1,
           .holder = node_.self(),
           .expires = context_.elapsed() + *parameters_.ttl,
           .standbys = are_in_sync ? standbys : std::vector<EndpointId>(),
           .acks = are_in_sync ? acks_ : 0,
           .writes = lock_.writes};
  read_settings();
  renewed_ = recorded_ = node_.now();
  commit_at_renewal_ = 0;
  node_.adopt(lock_.term);
  ++watch_;
  node_.begin_reign(election, &standbys);
  // A run begins at any point of the cycle.
  const double share = context_.elapsed() == Time{} ? node_.random().uniform(0, 1) : 1;
  const Duration first = from_seconds(share * seconds(loop_wait_));
  renewed_ -= loop_wait_ - first;
  lock_.expires -= loop_wait_ - first;
  node_.spawn(keep_lease(node_.term(), are_in_sync ? first : std::min(first, store_timeout())));
}

/// With what a diagnosis should say of it.
const EventKind& Lock::election_event() const {
  if (lock_.released) return elected_in_switchover;
  if (lock_.holder == node_.self() && lock_.term > 0 && !lock_.demoted_needlessly) {
    return leader_resumed;
  }
  if (!store_) return EventKind::leader_elected;
  if (lock_.demoted_needlessly) return elected_after_demotion;
  const std::vector<std::uint32_t>& regions = context_.service().regions;
  const bool moves = regions[context_.number_of(lock_.holder)] != regions[context_.number()];
  return moves ? elected_across_regions : EventKind::leader_elected;
}

std::unique_ptr<FailoverProtocol> make_lock(LeaderFollower& node) {
  return std::make_unique<Lock>(node);
}

}  // namespace faultline::leader_follower
