// Transactions that stand in line for one lock after the other.
#include <doctest/doctest.h>

#include "models/transactions/atomic_commit/atomic_commit.hpp"

#include "tests/sim/model/conversation.hpp"

namespace faultline::atomic_commit {
namespace {

using namespace std::chrono_literals;

TEST_CASE("who has waited for one lock can wait for the next") {
  Parameters parameters;
  parameters.durability = Durability::memory;
  testing::Conversation<AtomicCommit> talk(parameters, testing::Stage{.nodes = 4, .clients = 3});
  talk.silent = true;
  // Keys 0 and 4 live on node 0. The first has one of them from 20 ms to 40 ms, the second the
  // other from 35 ms to 70 ms.
  const OperationId first = talk.transact(1, {0}, 1, 10, 0);
  const OperationId second = talk.transact(2, {4}, 1, 20, 1);
  talk.network.latency = [](HostId from, HostId to, std::string_view) {
    return from == to ? Duration(0) : index_of(from) == 2 ? Duration(25ms) : Duration(10ms);
  };
  talk.run_for(1ms);
  const OperationId both = talk.transact(3, {0, 4}, 2, 30, 2);
  talk.run_for(1s);
  for (const OperationId id : {first, second, both}) {
    CHECK(talk.operation(id).outcome == faultline::Outcome::ok);
  }
  CHECK(talk.operation(both + 1).observed == 10);
  CHECK(talk.operation(both + 2).observed == 20);
}

/// Two who each have what the other wants, on different nodes, 10 ms apart: how long until both are
/// done; a second if they are not. Who is aborted asks again at once.
Duration time_of_a_deadlock(DeadlockRule rule, Flaw flaw = Flaw::none) {
  Parameters parameters;
  parameters.durability = Durability::memory;
  parameters.deadlocks = rule;
  parameters.flaw = flaw;
  testing::Conversation<AtomicCommit> talk(parameters, testing::Stage{.nodes = 2, .clients = 2});
  talk.silent = true;
  talk.network.latency = [](HostId from, HostId to, std::string_view) {
    // Each client beside the node that it asks.
    return index_of(from) % 2 == index_of(to) % 2 ? Duration(0) : Duration(10ms);
  };
  const Time begun = talk.queue.now();
  std::vector<OperationId> latest;
  for (std::size_t side = 0; side < 2; ++side) {
    latest.push_back(talk.transact(side, {0, 1}, 2, 10 * (1 + side), side));
  }
  std::size_t aborted = 0;
  for (std::size_t done = 0; done < 2 && talk.queue.now() - begun < 1s;) {
    talk.run_for(1ms);
    done = 0;
    for (std::size_t side = 0; side < 2; ++side) {
      const Operation& last = talk.operation(latest[side]);
      if (last.completed == never) continue;
      if (last.outcome == faultline::Outcome::ok) {
        ++done;
        continue;
      }
      ++aborted;
      latest[side] = talk.transact(side, {0, 1}, 2, 100 * (1 + aborted), side);
    }
  }
  if (rule == DeadlockRule::detection && flaw == Flaw::none) CHECK(aborted == 1);
  return talk.queue.now() - begun;
}

TEST_CASE("a deadlock across nodes is found by a probe, and one of the two gives up") {
  CHECK(time_of_a_deadlock(DeadlockRule::detection) < 150ms);
  CHECK(time_of_a_deadlock(DeadlockRule::detection, Flaw::drops_probes) > 500ms);
}

/// Five nodes that look for deadlocks. What node 2 coordinates keeps its locks for long.
struct Detecting : testing::Conversation<AtomicCommit> {
  explicit Detecting(Duration timeout)
      : Conversation(with_detection(timeout), testing::Stage{.nodes = 5}) {
    silent = true;
    network.latency = [](HostId from, HostId to, std::string_view) -> Duration {
      const Way way(index_of(from), index_of(to));
      if (from == to) return 0ms;
      if (way.first == 2) return 100ms;
      return way == Way(3, 1) || way == Way(4, 0) ? 30ms : 10ms;
    };
  }
  using Way = std::pair<std::size_t, std::size_t>;
  static Parameters with_detection(Duration timeout) {
    Parameters parameters;
    parameters.durability = Durability::memory;
    parameters.deadlocks = DeadlockRule::detection;
    parameters.timeout = timeout;
    return parameters;
  }
};

TEST_CASE("probes grow with the length of a line, and no faster") {
  constexpr std::size_t waiting = 60;
  Detecting talk(500ms);
  talk.transact(2, {0}, 1, 1);
  talk.run_for(110ms);
  for (std::size_t each = 0; each < waiting; ++each) talk.transact(3, {0}, 1, 10 + each);
  talk.run_for(2s);
  // Each asks ten times at most while it waits, and once when it has the lock.
  CHECK(talk.sent_by_name["probe"] >= waiting);
  CHECK(talk.sent_by_name["probe"] <= 11 * waiting);
}

TEST_CASE("a deadlock is found as soon as a lock is handed on that closes it") {
  Detecting talk(20s);  // nobody asks again within two seconds
  talk.transact(2, {0}, 1, 1);
  talk.run_for(110ms);
  // The older is the next in line for key 0, and the younger has key 1.
  const OperationId older = talk.transact(3, {0, 1}, 2, 10);
  const OperationId younger = talk.transact(4, {0, 1}, 2, 20);
  talk.run_for(1s);
  for (const OperationId id : {older, younger}) REQUIRE(talk.operation(id).completed != never);
  CHECK(talk.operation(older).outcome == faultline::Outcome::ok);
  CHECK(talk.operation(younger).outcome == faultline::Outcome::failed);
}

}  // namespace
}  // namespace faultline::atomic_commit
