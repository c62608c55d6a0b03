// How a transaction ends: the primary's lock decides, the others follow, and who finds one of them
// left behind asks the primary.
#include <algorithm>
#include <array>
#include <limits>

#include "models/transactions/percolator/percolator.hpp"

namespace faultline::percolator {

void Percolator::start() {
  for (const Key key : durable_.records.keys()) holds(key, record(key).newest().value);
  const bool may_lose = durable_.may_lose(parameters_.durability);
  if (may_lose) spawn(flush_now_and_then(durable_));
  last_timestamp_ = durable_.reserved.get();
  const Time now = context_.elapsed();
  if ((last_timestamp_ == no_timestamp || may_lose) && now > Time{}) {
    // The disk is new, or a power loss may have taken back what was reserved, and shards have
    // versions that are older. There cannot have been more than one timestamp a nanosecond.
    last_timestamp_ =
        std::max(last_timestamp_, static_cast<Timestamp>(now.time_since_epoch().count()));
  }
  if (flawed(Flaw::reserves_nothing)) last_timestamp_ = no_timestamp;  // the flaw: begins anew
  if (by_clocks()) served_ = clock_.latest_anywhere();  // before the restart, for all it knows
  for (const Timestamp start : durable_.decisions.keys()) spawn(announce(start));
}

Task<Committed> Percolator::on(EndpointId, CommitPrimary commit) {
  if (!commits_.first(commit.start)) {
    co_await sleep(parameters_.timeout);  // the first copy is answered
    co_return Committed{false};
  }
  const Key primary = commit.statements->writes().front();
  const bool locked = record(primary).locked_by(commit.start);
  if (!locked && !flawed(Flaw::commits_without_lock)) {
    co_return Committed{false};  // somebody took the coordinator for dead
  }
  // Once this is on disk it is committed, whoever crashes. Until then the lock hides it.
  durable_.decisions.put(commit.start, Decision(commit.commit, commit.statements));
  co_await persist(64);
  spawn(announce(commit.start));
  co_return Committed{true};
}

/// Has versions take the place of all locks; then nobody can ask for the decision any more.
Task<> Percolator::announce(Timestamp start) {
  const Decision decision = *durable_.decisions.find(start);
  const std::span<const Key> keys = locked_keys(*decision.statements);
  replace_locks(start, decision.commit, own(keys));
  std::vector<EndpointId> others = shards_.owners_of(keys);
  std::erase(others, self());
  const CommitSecondary message{{start, decision.commit, decision.statements}};
  while (!others.empty()) {
    auto replaced = ask(others, message);
    co_await replaced.until(others.size(), parameters_.timeout);
    for (const auto& answer : replaced) std::erase(others, answer.from);
  }
  durable_.decisions.erase(start);
}

Task<Replaced> Percolator::on(EndpointId, CommitSecondary commit) {
  replace_locks(commit.start, commit.commit, own(locked_keys(*commit.statements)));
  co_await persist(64);
  co_return Replaced{};
}

void Percolator::on(EndpointId, RollBack roll_back) {
  static_cast<void>(prewrites_.first(roll_back.start));  // one that comes later is too late
  replace_locks(roll_back.start, no_timestamp, own(locked_keys(*roll_back.statements)));
}

/// Whether the lock there is old enough to take its coordinator for dead. If that is wrong nothing
/// breaks, but a transaction is aborted in vain.
bool Percolator::abandoned(Key key) const {
  const auto& lock = record(key).lock();
  return lock && context_.elapsed() >= lock->placed + parameters_.lock_ttl;
}

/// Does with an old lock what became of its primary; nothing if that cannot be found out.
Task<> Percolator::clean_up(Key key) {
  const VersionedRecord::Lock lock = *record(key).lock();
  std::optional<Ended> ended = Ended{};
  if (!flawed(Flaw::ignores_primary)) {
    ended = co_await call(shards_.owner_of(lock.primary), End{lock.start, lock.primary},
                          parameters_.timeout);
  }
  if (!ended || !record(key).locked_by(lock.start)) co_return;
  emit(ended->commit == no_timestamp ? lock_rolled_back : lock_rolled_forward, key);
  replace_locks(lock.start, ended->commit, std::array<Key, 1>{key});
}

Task<Ended> Percolator::on(EndpointId, End end) {
  Ended ended;
  if (const Decision* decision = durable_.decisions.find(end.start)) {
    ended.commit = decision->commit;
  } else {
    VersionedRecord primary = record(end.primary);
    if (primary.locked_by(end.start)) emit(lock_rolled_back, end.primary);
    primary.bar(end.start);
    durable_.records.put(end.primary, std::move(primary));
    releases_.reached(++released_);
  }
  co_await persist(64);  // an answer that no power loss takes back
  co_return ended;
}

std::size_t Percolator::unfinished() const {
  const std::vector<Key> keys = durable_.records.keys();
  const auto waits = [this](Key key) {
    return record(key).pending(std::numeric_limits<Timestamp>::max());
  };
  const auto locked = std::count_if(keys.begin(), keys.end(), waits);
  return static_cast<std::size_t>(locked) + durable_.decisions.size();
}

}  // namespace faultline::percolator
