// Locks on keys, and the two rules that keep waits from going round in a circle.
#include "sim/components/transactions/lock_table.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <random>
#include <set>
#include <vector>

#include <doctest/doctest.h>

namespace faultline {
namespace {

using Locks = LockTable<int>;  // who is older is less
using Names = std::vector<int>;
constexpr auto shared = LockMode::shared;
constexpr auto exclusive = LockMode::exclusive;

TEST_CASE("readers share a key, a writer has it alone") {
  Locks locks(DeadlockRule::timeout);
  CHECK(locks.acquire(1, 7, shared).result == LockResult::granted);
  CHECK(locks.acquire(2, 7, shared).result == LockResult::granted);
  CHECK(locks.acquire(3, 7, exclusive).result == LockResult::waits);
  CHECK(locks.acquire(4, 7, shared).result == LockResult::waits);  // or the writer would starve
  CHECK(locks.acquire(4, 8, exclusive).result == LockResult::granted);
  CHECK(locks.release(1).empty());
  CHECK(locks.release(2) == Names{3});
  CHECK(locks.release(3) == Names{4});
  CHECK(locks.release(4).empty());
  CHECK(locks.empty());
}

TEST_CASE("wound-wait: the older takes the lock, the younger waits") {
  Locks locks(DeadlockRule::wound_wait);
  locks.acquire(5, 7, exclusive);
  locks.acquire(5, 8, exclusive);
  CHECK(locks.acquire(9, 8, exclusive).result == LockResult::waits);
  const auto answer = locks.acquire(3, 7, exclusive);
  CHECK(answer.result == LockResult::granted);
  CHECK(answer.wounded == Names{5});
  CHECK(answer.granted == Names{9});  // of what 5 had besides
}

TEST_CASE("wound-wait: whoever has promised something keeps its locks") {
  Locks locks(DeadlockRule::wound_wait);
  locks.acquire(5, 7, exclusive);
  locks.protect(5);
  const auto answer = locks.acquire(3, 7, exclusive);
  CHECK(answer.result == LockResult::waits);
  CHECK(answer.wounded.empty());
  CHECK(locks.release(5) == Names{3});
}

TEST_CASE("wait-die: the older waits, the younger gives up") {
  Locks locks(DeadlockRule::wait_die);
  locks.acquire(5, 7, exclusive);
  CHECK(locks.acquire(9, 7, shared).result == LockResult::dies);
  CHECK(locks.acquire(3, 7, shared).result == LockResult::waits);
  CHECK(locks.release(5) == Names{3});
}

TEST_CASE("a lock can be given back before the others") {
  Locks locks(DeadlockRule::timeout);
  locks.acquire(1, 7, shared);
  locks.acquire(1, 8, exclusive);
  locks.acquire(2, 7, exclusive);
  CHECK(locks.release(1, 7) == Names{2});
  CHECK(locks.excluded(3, 8, shared));
  CHECK_FALSE(locks.excluded(1, 8, shared));
}

/// Transactions that take three locks at random, one after the other, and end. Each that is wounded
/// or dies comes back with its age. Returns how many steps it took, or nothing if all waited.
std::optional<std::size_t> steps_until_done(DeadlockRule rule, std::uint32_t seed) {
  std::mt19937 dice(seed);
  Locks locks(rule);
  std::map<int, Names> plans;  // keys still to lock, the next one last
  std::set<int> waiting;
  std::map<int, Names> wanted;
  for (int owner = 0; owner < 8; ++owner) {
    std::set<int> keys;
    while (keys.size() < 3) keys.insert(static_cast<int>(dice() % 6));
    wanted[owner] = Names(keys.begin(), keys.end());
    std::shuffle(wanted[owner].begin(), wanted[owner].end(), dice);
    plans[owner] = wanted[owner];
  }
  for (std::size_t step = 1; step < 10'000; ++step) {
    Names ready;
    for (const auto& plan : plans) {
      if (!waiting.contains(plan.first)) ready.push_back(plan.first);
    }
    if (plans.empty()) return step;
    if (ready.empty()) return std::nullopt;
    const int owner = ready[dice() % ready.size()];
    if (plans[owner].empty()) {
      plans.erase(owner);
      for (const int next : locks.release(owner)) waiting.erase(next);
      continue;
    }
    const auto key = static_cast<Key>(plans[owner].back());
    plans[owner].pop_back();
    const auto answer = locks.acquire(owner, key, exclusive);
    if (answer.result == LockResult::waits) waiting.insert(owner);
    for (const int victim : answer.wounded) {
      plans[victim] = wanted[victim];
      waiting.erase(victim);
    }
    for (const int next : answer.granted) waiting.erase(next);
    if (answer.result == LockResult::dies) {
      plans[owner] = wanted[owner];
      for (const int next : locks.release(owner)) waiting.erase(next);
    }
  }
  return std::nullopt;
}

TEST_CASE("with either rule nobody waits in a circle, without one some do") {
  std::size_t stuck = 0;
  for (std::uint32_t seed = 1; seed <= 300; ++seed) {
    CAPTURE(seed);
    CHECK(steps_until_done(DeadlockRule::wound_wait, seed).has_value());
    CHECK(steps_until_done(DeadlockRule::wait_die, seed).has_value());
    if (!steps_until_done(DeadlockRule::timeout, seed)) ++stuck;
  }
  CHECK(stuck > 100);
}

}  // namespace
}  // namespace faultline
