// A lock table for tasks: whoever has to wait for a lock waits in a co_await.
//
//   LockManager<Attempt> locks(endpoint, DeadlockRule::wound_wait,
//                              [this](const Attempt& victim) { abort(victim); });
//   if (!co_await locks.acquire(attempt, key, LockMode::exclusive, timeout)) ...  // it gives up
//   locks.protect(attempt);                // it has promised something: nobody takes its locks
//   locks.release(attempt);                // all of them; whoever waited for one goes on
//
// To find deadlocks it sends probes (edge_chasing.hpp), by a function that knows where to, and has
// to be told of those that come (follow()).
//
// A task that got its lock may find that it is of no use any more: while it was woken, others were,
// and one of them may be older. Whoever is wounded hears of it by the function above.
#pragma once

#include <algorithm>
#include <compare>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "sim/components/replication/waiting.hpp"
#include "sim/components/transactions/edge_chasing.hpp"
#include "sim/components/transactions/lock_table.hpp"
#include "sim/components/transactions/partition_map.hpp"
#include "sim/model/resource.hpp"

namespace faultline {

/// One attempt to carry out a transaction. The older is the lesser: all attempts of one operation
/// have the same age, so that whoever has to give up again and again becomes the oldest in the end.
struct Attempt {
  std::uint64_t age = 0;     ///< the number of the client's operation
  std::uint64_t number = 0;  ///< no other attempt has it; ends in the coordinator's (NodeNumbers)

  EndpointId coordinator() const { return NodeNumbers::node_of(number); }
  friend auto operator<=>(const Attempt&, const Attempt&) = default;
};

/// What a transaction needs of a key: it reads all of them, and writes some.
inline LockMode lock_mode(const Statements& statements, Key key) {
  const auto written = statements.writes();
  const bool writes = std::find(written.begin(), written.end(), key) != written.end();
  return writes ? LockMode::exclusive : LockMode::shared;
}

template <class Owner>
class LockManager {
 public:
  using SendProbe = std::function<void(const Probe<Owner>&)>;

  /// `wounded` is called for each owner who has lost all locks to an older one; `send_probe`, if
  /// deadlocks are to be detected, for each probe that has to go to wherever Probe::next may wait.
  LockManager(Endpoint& endpoint, DeadlockRule rule, std::function<void(const Owner&)> wounded,
              SendProbe send_probe = {})
      : endpoint_(endpoint),
        rule_(rule),
        table_(rule),
        wounded_(std::move(wounded)),
        send_probe_(std::move(send_probe)),
        resource_(endpoint, resources::locks) {}

  /// Whether `owner` has got the lock. Else it is to give up, and to release what it has.
  Task<bool> acquire(Owner owner, Key key, LockMode mode, Duration timeout) {
    const auto answer = table_.acquire(owner, key, mode);
    std::shared_ptr<Wait> wait;
    if (answer.result == LockResult::waits) waits_[owner] = wait = std::make_shared<Wait>();
    for (const Owner& victim : answer.wounded) wounded_(victim);
    wake(answer.granted);
    if (!wait) {
      if (answer.result != LockResult::granted) resource_.refuse();
      co_return answer.result == LockResult::granted;
    }
    const ResourceWait waiting = resource_.wait();
    // A probe can be lost, or find a circle that hides another: who still waits asks again.
    const int rounds = rule_ == DeadlockRule::detection ? 10 : 1;
    for (int round = 0; round < rounds && !wait->over; ++round) {
      if (rule_ == DeadlockRule::detection) look_for_circle(owner);
      co_await wait->line.until(endpoint_, 1, timeout / rounds);
    }
    if (!wait->over) forget_wait(owner);
    if (rule_ == DeadlockRule::detection && wait->granted && table_.wanted(key)) {
      send_probe_(edges_.after(owner, endpoint_.id()));
    }
    if (!wait->granted) resource_.refuse();
    co_return wait->granted;
  }
  /// Whether `owner` has the lock without waiting. If not, it stands in line: it has to call
  /// await_turn(), or to release what it has.
  bool try_acquire(const Owner& owner, Key key, LockMode mode) {
    return table_.holds(owner, key, mode) ||
           table_.acquire(owner, key, mode).result == LockResult::granted;
  }
  /// Whether `owner` has got the lock that it stands in line for. After `check_after` it asks once
  /// whether it `is_deadlocked`, and is the victim if so.
  Task<bool> await_turn(Owner owner, Time deadline, Duration check_after = {},
                        std::function<bool()> is_deadlocked = {}) {
    const std::shared_ptr<Wait> wait = waits_[owner] = std::make_shared<Wait>();
    const Time since = endpoint_.queue().now();
    const ResourceWait waiting = resource_.wait();
    const auto left = [&] {
      return std::max(deadline - endpoint_.queue().now(), Duration::zero());
    };
    if (check_after > Duration::zero())
      co_await wait->line.until(endpoint_, 1, std::min(check_after, left()));
    if (!wait->over && !(is_deadlocked && is_deadlocked()))
      co_await wait->line.until(endpoint_, 1, left());
    if (!wait->over) forget_wait(owner);
    // It resumes in an event of its own, so that a long line never recurses.
    if (wait->over) co_await Sleep(endpoint_, Duration::zero());
    if (const World& world = endpoint_.world(); world.tracer != nullptr)
      world.tracer->worked(world.cause, endpoint_.queue().now() - since, Duration::zero());
    co_return wait->granted;
  }
  /// Whether `owner` waits for a lock.
  bool waits(const Owner& owner) const { return waits_.contains(owner); }
  std::vector<Owner> holders_before(const Owner& owner) const {
    return waits(owner) ? table_.holders_before(owner) : std::vector<Owner>();
  }
  /// A probe has come. Returns it if it has found a circle: Probe::youngest has to give up.
  std::optional<Probe<Owner>> follow(const Probe<Owner>& probe) {
    const auto trace = edges_.follow(probe, table_, endpoint_.id());
    for (const Probe<Owner>& onward : trace.onward) send_probe_(onward);
    return trace.circle;
  }
  /// A lock that nobody else has, or that `owner` had before a restart.
  void take(const Owner& owner, Key key, LockMode mode) { table_.acquire(owner, key, mode); }

  /// Returns whether another owner has got a lock by that.
  bool release(const Owner& owner) {
    table_.unprotect(owner);
    const std::vector<Owner> granted = table_.release(owner);
    end_wait(owner, false);
    wake(granted);
    return !granted.empty();
  }
  /// Gives back one lock, before the others.
  void release(const Owner& owner, Key key) { wake(table_.release(owner, key)); }

  void protect(const Owner& owner) { table_.protect(owner); }
  bool excluded(const Owner& owner, Key key, LockMode mode) const {
    return table_.excluded(owner, key, mode);
  }
  std::optional<Owner> holder_of(Key key) const { return table_.holder_of(key); }
  bool empty() const { return table_.empty(); }

 private:
  struct Wait {
    WaitingLine<int> line;
    bool granted = false;
    bool over = false;  ///< also before it has begun
  };

  void wake(const std::vector<Owner>& granted) {
    for (const Owner& owner : granted) end_wait(owner, true);
  }
  void look_for_circle(const Owner& owner) {
    for (const Probe<Owner>& probe : edges_.begin(owner, table_, endpoint_.id())) {
      send_probe_(probe);
    }
  }
  void forget_wait(const Owner& owner) {
    waits_.erase(owner);
    edges_.ended(owner);
  }
  void end_wait(const Owner& owner, bool granted) {
    const auto place = waits_.find(owner);
    if (place == waits_.end()) return;
    const std::shared_ptr<Wait> wait = place->second;
    forget_wait(owner);
    wait->granted = granted;
    wait->over = true;
    wait->line.give_up();
  }

  Endpoint& endpoint_;
  DeadlockRule rule_;
  LockTable<Owner> table_;
  EdgeChasing<Owner> edges_;
  std::function<void(const Owner&)> wounded_;
  SendProbe send_probe_;
  Resource resource_;
  std::map<Owner, std::shared_ptr<Wait>> waits_;  ///< each for one lock
};

}  // namespace faultline
