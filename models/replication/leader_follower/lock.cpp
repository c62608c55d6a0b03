// failover: external. The leader holds a lock in a store, with Patroni's timers. The store is the
// upstream (lock_store.hpp), or else is not deployed (coordinator.hpp).
//
// The leader renews the lock every loop_wait, and it expires ttl after that. Then the followers
// that reach the store compare the logs on their disks, and the one with the newest takes the lock.
// In a store with sessions, every ping renews it too.
// A leader whose renewals fail demotes itself when its lease ends, since it cannot tell a store
// that is down from a network partition. In failsafe_mode it goes on while every other node
// confirms it, and each of those promises not to take the lock for ttl. With on_partition:
// availability it goes on in any case, and its writes are rolled back when it learns of its
// successor.
//
// If writes wait for `acks` followers, a candidate has to hear from so many of these that one has
// every acknowledged write. With `min_acks` they are named standbys, which the leader chooses anew
// with each renewal. It records them in the lock, so that no node that may lack a write is
// promoted.
#include <algorithm>
#include <chrono>
#include <memory>
#include <tuple>
#include <utility>

#include "models/replication/leader_follower/leader_follower.hpp"
#include "models/replication/leader_follower/lock_store.hpp"
#include "sim/core/cold_sort.hpp"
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

constexpr ObstacleKind lock_store_lost{
    "lock_store",
    "{service} had no primary, since it could not write its leader lock to {upstream}"};
constexpr ObstacleKind lock_store_without_majority{
    "lock_store",
    "{service} had no primary, since its lock store {upstream} had no majority in reach: {have} of "
    "{of} members, and it needs {need}"};
constexpr ObstacleKind failsafe_failed{
    "lock_store",
    "{service} had no primary: its lock store {upstream} had no quorum in reach, and failsafe mode "
    "needs every node, but {node} was {state}"};
constexpr ObstacleKind failsafe_without_majority{
    "lock_store",
    "{service} had no primary: its lock store {upstream} had {have} of {of} members in reach, and "
    "needs {need}; failsafe mode "
    "needs every node, but {node} was {state}"};
constexpr ObstacleKind failsafe_timed_out{
    "lock_store",
    "{service} had no primary: it could not write its leader lock to {upstream}, and the other "
    "nodes had not all answered its failsafe check in time"};
constexpr ObstacleKind lock_not_expired{
    "detection", "the leader lock of {node} had not expired yet", ObstacleKind::Stage::detection};
constexpr ObstacleKind holder_demoted{"detection",
                                      "{node} could not renew its lock and had demoted itself, and "
                                      "the others waited for it to expire",
                                      ObstacleKind::Stage::detection};
constexpr ObstacleKind promised{"cooldown",
                                "the old primary had failed its failsafe check, which needs every "
                                "node, but {node} had promised in it not to take over for a ttl",
                                ObstacleKind::Stage::catch_up};
constexpr ObstacleKind lags_too_much{"no_candidate", "{node} was too far behind to be promoted",
                                     ObstacleKind::Stage::refused};
constexpr ObstacleKind standby_barred{
    "no_candidate",
    "only the synchronous standby {node} had every acknowledged write, and it may not be promoted",
    ObstacleKind::Stage::refused};
constexpr ObstacleKind may_lack_writes{
    "no_candidate",
    "{node} was not promoted, since it may lack writes: no synchronous standby was left",
    ObstacleKind::Stage::refused};
constexpr ObstacleKind promotion{"election", "{service} was promoting a standby",
                                 ObstacleKind::Stage::election};

}  // namespace

class Lock final : public FailoverProtocol {
 public:
  explicit Lock(LeaderFollower& node) : FailoverProtocol(node) {
    if (!context_.service().upstreams.empty()) store_.emplace(context_, store_timeout());
  }

  void restarted() override {
    if (*parameters_.failsafe_mode && lock_.holder != node_.self()) promise_not_to_compete();
    if (is_own() && !node_.restarts_empty()) node_.spawn(hold_while_starting());
  }

  void started() override {
    if (store_ && store_->session() != nullptr) node_.spawn(keep_session());
  }

  void join(bool) override {
    if (lock_.term == 0 && lock_.holder == node_.self()) return take_lock(node_.peers_);
    // Nothing fences an unfenced leader that is back in time, whatever it has lost.
    if (!node_.fenced() && node_.restarts_empty() && lock_.holder == node_.self() &&
        context_.elapsed() < expiry()) {
      take_lock(node_.peers_);
      return node_.report_empty_leader();
    }
    watch_leader();
  }

  void watch_leader() override { node_.spawn(watch(++watch_)); }

  /// A node objects to a candidate whose log is older than its own. Without synchronous replication
  /// it does so only if it could take the lock itself. So does a leader whose lease ran out while
  /// the store was away, and a preferred node with the same log. Term 0 says that it has no data.
  Task<Vote> vote(EndpointId candidate, VoteRequest request) override {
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

  Vote confirm_leader(const FailsafeCheck& check) override {
    const bool confirms = !node_.recovering_ && !node_.leading() && check.term >= node_.term();
    if (confirms) promise_not_to_compete();
    return {node_.term(), confirms};
  }

  /// A demotion is needless if every follower still answers.
  const EventKind* reason_to_step_down() override {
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

  bool lease_holds() const override {
    Duration usable = usable_lease(lease_, parameters_.clock_drift);
    if (node_.flawed(Flaw::overlong_lease)) usable = lease_;  // the flaw: trusts every clock
    return node_.now() < renewed_ + usable;
  }

  Index acknowledged() const override {
    if (node_.fenced() && lease_has_ended()) return 0;  // others may be competing for the lock
    return node_.acknowledged_by(acks_);
  }

  void follower_leaves() override {
    if (parameters_.min_acks) node_.spawn(renew());
  }

  /// Without the store no node could take over.
  Task<bool> can_hand_over() override {
    co_await renew();
    co_return node_.now() - renewed_ <= node_.poll_timeout();
  }

  void release() override {
    if (lock_.term != node_.term()) return;
    lock_.expires = context_.elapsed() + parameters_.switchover_time.value_or(Duration::zero());
    lock_.released = true;
  }

  void take_over(Term term) override {
    if (term != node_.term()) return;
    promised_until_ = Time::min();
    heir_of_ = term;
    watch_leader();
  }

  Obstacle without_quorum(const Inquiry& inquiry) const override {
    if (!store_) return without_coordinator(context_, node_.voters_);
    Request write;
    write.kind = OperationKind::put;
    Obstacle found = Inquiry{inquiry.world, write, node_.self()}.obstacle_among(
        context_.service().upstreams.front().nodes);
    // A slow commit keeps no lease from being renewed.
    const bool is_slow = found && found.kind->name == obstacles::disk_stall.name;
    if (!found || (is_slow && has_leases() && !is_free())) return {};
    for (const EndpointId each : node_.peers_) {
      if (!*parameters_.failsafe_mode || inquiry.reaches(node_.self(), each)) continue;
      const ObstacleKind* kind = found.need > 0 ? &failsafe_without_majority : &failsafe_failed;
      return {kind, "", "", each, found.have, found.of, found.need};
    }
    if (*parameters_.failsafe_mode && lock_.demoted) return {&failsafe_timed_out};
    found.kind = found.need > 0 ? &lock_store_without_majority : &lock_store_lost;
    found.setting = lock_.demoted_needlessly ? "failsafe_mode" : "";
    found.remedy = "true";
    return found;
  }

  Obstacle as_candidate(const Inquiry& inquiry) const override {
    if (lock_.released) return {&obstacles::switchover, "switchover_time", "x0.5"};
    if (lock_.demoted && is_free() && node_.now() < promised_until_)
      return {&promised, "failsafe_mode", "false", node_.self()};
    if (!may_compete() || (is_own() && lock_.demoted)) {
      const bool is_near = lock_.demoted && inquiry.reaches(node_.self(), lock_.holder);
      return {is_near ? &holder_demoted : &lock_not_expired, "ttl", shorter_ttl(*parameters_.ttl),
              lock_.holder};
    }
    std::vector<EndpointId> reached = node_.peers_;
    std::erase_if(reached, [&](EndpointId each) {
      return !node_.member(each).has_data || !inquiry.reaches(node_.self(), each);
    });
    if (!has_every_write(reached)) return {&may_lack_writes, "acks", "0", node_.self()};
    for (const EndpointId each : reached) {
      const auto& other = static_cast<const LeaderFollower&>(*inquiry.world.endpoint(each).node());
      if (*parameters_.acks > 0 && !other.may_lead() &&
          other.persisted_end() > node_.persisted_end())
        return {&standby_barred, "promote_in", "", each};
    }
    if (lags_too_far()) return {&lags_too_much, "maximum_lag_on_failover", "\"1TB\"", node_.self()};
    return {&promotion};
  }

  std::size_t acks() const override { return acks_; }

 private:
  using Follower = LeaderFollower::Follower;
  using Leases = LibrarySettings::Leases;
  static constexpr Duration wal_sender_timeout = std::chrono::seconds(60);
  static constexpr Duration primary_start_timeout = std::chrono::seconds(300);

  // ---- the store --------------------------------------------------------------------------------

  /// Of one request to a deployed store. Patroni divides retry_timeout among etcd's members; a
  /// smaller or larger store counts as one of the usual 3 to 5.
  Duration store_timeout() const {
    const auto& stores = context_.service().upstreams;
    if (stores.empty()) return node_.poll_timeout();
    return *parameters_.retry_timeout /
           std::clamp<std::int64_t>(std::ssize(stores.front().nodes), 3, 5);
  }

  bool has_leases() const { return store_ && store_->leases() != Leases::none; }

  /// Whether this node could keep the lock now.
  Task<bool> reaches_store(Duration timeout) {
    return has_leases() ? store_->keeps_alive(timeout) : writes_lock(timeout);
  }

  /// Whether it may change the lock now.
  Task<bool> writes_lock(Duration timeout) {
    if (!store_) return reaches_coordinator(context_, node_.voters_, timeout);
    return store_->commits(++lock_.writes, timeout);
  }

  Time expiry() const {
    if (!store_ || lock_.released) return lock_.expires;
    // The election with which the store begins a run stands for one long ago.
    const Time restarted = store_->leases_restarted();
    if (restarted < Time{} + std::min<Duration>(*parameters_.loop_wait, std::chrono::seconds(1)))
      return lock_.expires;
    return std::max(lock_.expires, restarted + *parameters_.ttl);
  }

  // ---- taking the lock --------------------------------------------------------------------------

  /// Followers watch the key, and learn at once that it is gone. A leader that has restarted
  /// finds the lock still its own, and need not wait.
  Task<> watch(std::uint64_t watch) {
    for (Duration pause{0};;) {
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

  bool is_own() const { return lock_.holder == node_.self() && !lock_.released; }
  bool is_free() const { return is_own() || context_.elapsed() >= expiry(); }
  void promise_not_to_compete() { promised_until_ = node_.now() + *parameters_.ttl; }
  bool may_compete() const {
    return node_.has_its_log() && !node_.leading() && node_.may_lead() && is_free() &&
           node_.now() >= promised_until_;
  }

  Task<> compete() {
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
      // Patroni also finds the lock its own if the write commits after its timeout.
      const bool written =
          co_await writes_lock(has_leases() ? *parameters_.retry_timeout : store_timeout());
      if (!written) co_return;
    }
    if (may_compete() && lock_.term == term && lock_.expires == expires &&
        has_every_write(compared)) {
      take_lock(compared);
    }
  }

  bool lags_too_far() const {
    return lock_.holder != node_.self() && node_.persisted_ < lock_.min_log;
  }

  /// Goes back by maximum_lag_on_failover. 0 if no follower is that far behind.
  Index shortest_promotable_log() const {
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

  bool holds_own_writes() const { return node_.log().end().term == lock_.term; }

  /// Whether a log that is as new as those of `compared` has all that was acknowledged.
  bool has_every_write(const std::vector<EndpointId>& compared) const {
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
  void take_lock(const std::vector<EndpointId>& present) {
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
    renewed_ = node_.now();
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
  const EventKind& election_event() const {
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

  // ---- keeping it -------------------------------------------------------------------------------

  /// Patroni keeps its settings in the store, so a change reaches the leader only with a renewal.
  void read_settings() {
    loop_wait_ = *parameters_.loop_wait;
    lease_ = parameters_.lease.value_or(
        std::min(loop_wait_ + *parameters_.retry_timeout, *parameters_.ttl));
    failsafe_ = *parameters_.failsafe_mode;
  }

  bool lease_has_ended() const { return node_.now() >= renewed_ + lease_; }

  Task<> keep_lease(Term term, Duration pause) {
    co_await node_.sleep(pause);
    while (node_.leads(term)) {
      const Time before = renewed_;
      if (store_) {
        co_await renew_somehow(term);
      } else {
        node_.spawn(renew_somehow(term));  // its pings are not retransmitted, so attempts overlap
      }
      const Duration retry = std::min({parameters_.heartbeat, store_timeout(), loop_wait_});
      if (renewed_ == before) co_await node_.sleep(retry);
      if (renewed_ == before) continue;
      co_await node_.sleep(std::max(renewed_ + loop_wait_ - node_.now(), Duration::zero()));
    }
  }

  /// In failsafe_mode, a majority would not do: the store may be on the side of the others.
  Task<> renew_somehow(Term term) {
    const Time before = renewed_;
    co_await renew();
    if (renewed_ > before || !failsafe_ || !node_.leads(term)) co_return;
    const Time asked = node_.now();
    auto answers = node_.ask(node_.peers_, FailsafeCheck{term});
    const bool all = co_await answers.all(std::min(node_.poll_timeout(), store_timeout()));
    if (all && node_.leads(term)) renewed_ = std::max(renewed_, asked);
  }

  Task<> renew() {
    const Term term = node_.term();
    if (node_.is_blocked()) co_await node_.unblocked();
    const Time asked = node_.now();
    bool reaches = co_await reaches_store(store_timeout());
    if (reaches && has_leases()) {
      if (store_->leases() == Leases::keep_alive && !extend_lease(term, asked)) co_return;
      reaches = co_await writes_lock(std::max(loop_wait_, store_timeout()));
    }
    if (!reaches || !node_.leads(term)) co_return;
    if (lock_.term == term) read_settings();
    if (!extend_lease(term, asked)) co_return;
    lock_.min_log = shortest_promotable_log();
    if (parameters_.min_acks) record_standbys();
  }

  /// The store has heard from this node, at `asked` or later. False if it no longer leads.
  bool extend_lease(Term term, Time asked, Duration age = {}) {
    if (!node_.leads(term)) return false;
    if (lock_.term != term) {
      node_.adopt(lock_.term);
      return false;
    }
    lock_.expires = context_.elapsed() - age + *parameters_.ttl;
    renewed_ = std::max(renewed_, asked);
    return true;
  }

  /// A leader that is disconnected retries for retry_timeout, from wherever its loop is.
  Task<> keep_session() {
    for (;;) {
      const std::optional<Duration> age = co_await store_->session()->ping(*parameters_.loop_wait);
      if (!node_.leading() || node_.is_blocked()) continue;
      if (age) {
        if (node_.now() - *age > renewed_) extend_lease(node_.term(), node_.now() - *age, *age);
        continue;
      }
      renewed_ = std::min(renewed_, node_.now() + *parameters_.retry_timeout - lease_);
      if (failsafe_) node_.spawn(renew_somehow(node_.term()));
    }
  }

  /// Patroni keeps the lock for a primary that recovers, and releases it if the data is gone.
  Task<> hold_while_starting() {
    const bool has_data = node_.disk().member.get();
    const Time deadline = context_.elapsed() + (has_data ? primary_start_timeout : Duration{});
    const Term term = lock_.term;
    const auto holds = [&] { return lock_.term == term && context_.elapsed() < expiry(); };
    for (;;) {
      co_await node_.sleep(parameters_.heartbeat);
      if (!holds() || (has_data && node_.has_its_log())) co_return;
      const bool reaches = co_await reaches_store(store_timeout());
      if (!reaches || !holds()) continue;
      lock_.expires = std::min(context_.elapsed() + *parameters_.ttl, deadline);
      if (lock_.expires == deadline) co_return;
      co_await node_.sleep(*parameters_.loop_wait);
    }
  }

  // ---- synchronous standbys ---------------------------------------------------------------------

  /// Up to `acks` of `present`, and others up to min_acks: those that may lead, then the `current`
  /// ones, then the nearest.
  std::vector<EndpointId> choose_standbys(const std::vector<EndpointId>& present,
                                          const std::vector<EndpointId>& current) const {
    std::vector<EndpointId> standbys = node_.peers_;
    std::erase_if(standbys, [this](EndpointId each) { return !node_.member(each).has_data; });
    if (!parameters_.min_acks) return standbys;
    const auto is_present = [&](EndpointId each) { return std::ranges::count(present, each) > 0; };
    const auto count = std::clamp<std::int64_t>(std::ranges::count_if(standbys, is_present),
                                                *parameters_.min_acks, *parameters_.acks);
    cold_sort(standbys, {}, [&](EndpointId each) {
      return std::tuple(!is_present(each), !node_.member(each).may_lead,
                        std::ranges::count(current, each) == 0, context_.distance(each), each);
    });
    standbys.resize(static_cast<std::size_t>(count));
    return standbys;
  }

  /// Patroni keeps a standby while it has a replication connection and a member key in the store.
  /// A dead process loses the first at once, and a silent one after wal_sender_timeout.
  bool keeps_silent(const Follower& standby) const {
    const World& world = context_.endpoint().world();
    const Endpoint& other = world.endpoint(standby.node);
    const bool was_reset =
        other.refuses_connections() || (other.up() && other.since() > standby.contact);
    if (was_reset && world.connected(node_.self(), standby.node)) return false;
    const Request none;
    const bool renews_key = other.up() && !other.paused() &&
                            !static_cast<const LeaderFollower&>(*other.node())
                                 .without_quorum({world, none, node_.self()});
    return node_.now() <
           standby.contact + (renews_key ? wal_sender_timeout : *parameters_.ttl - loop_wait_ / 2);
  }

  /// Waits only for followers that answer, and have what was committed by the last renewal.
  void record_standbys() {
    const Time recently = node_.recently();
    std::vector<EndpointId> present;
    std::vector<EndpointId> current;
    for (const Follower& each : node_.followers_) {
      const bool is_there = each.contact >= recently || (each.waited_for && keeps_silent(each));
      if (is_there && each.match >= commit_at_renewal_ && !each.leaving) {
        present.push_back(each.node);
      }
      if (each.waited_for) current.push_back(each.node);
    }
    const std::vector<EndpointId> standbys = choose_standbys(present, current);
    lock_.standbys.clear();
    for (Follower& each : node_.followers_) {
      const bool is_standby = std::ranges::count(standbys, each.node) > 0;
      if (std::exchange(each.waited_for, is_standby) && !is_standby && !each.leaving &&
          std::ranges::count(present, each.node) == 0) {
        node_.emit(standby_replaced);
      }
      // Strict mode waits for any standby while none is there, and records none.
      if (is_standby && std::ranges::count(present, each.node) > 0 &&
          each.match >= std::max(node_.commit_, node_.reign_start_)) {
        lock_.standbys.push_back(each.node);
      }
    }
    acks_ = standbys.size();
    lock_.acks = lock_.standbys.size();
    commit_at_renewal_ = node_.commit_;
    node_.advance_commit();
  }

  const Parameters& parameters_ = node_.parameters_;
  Context& context_ = node_.context_;
  LeaderLock& lock_ = leader_lock(context_, node_.first_leader(), *parameters_.ttl);
  std::optional<LockStore> store_;  ///< none without an upstream
  std::uint64_t watch_ = 0;
  Term lagged_in_ = 0;
  std::optional<Term> heir_of_;  ///< the term whose leader has handed its whole log to this node
  Time promised_until_ = Time::min();  ///< failsafe_mode: it does not take the lock before

  // As leader.
  Time renewed_{};
  Duration loop_wait_{};  ///< these three as of the last renewal
  Duration lease_{};
  bool failsafe_ = false;
  std::size_t acks_ = 0;  ///< that a write waits for at present
  Index commit_at_renewal_ = 0;
};

std::unique_ptr<FailoverProtocol> make_lock(LeaderFollower& node) {
  return std::make_unique<Lock>(node);
}

}  // namespace faultline::leader_follower
