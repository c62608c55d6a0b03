// Two-phase commit under random crashes, power losses and partitions: strictly serializable on
// every schedule, and nothing is left behind once all is repaired.
#include "tests/models/transactions/atomic_commit/chaos.hpp"

#include <doctest/doctest.h>

namespace faultline::atomic_commit {
namespace {

const testing::Judge strict = isolates(IsolationLevel::strict_serializable);

TEST_CASE("strictly serializable whatever fails") {
  Chaos chaos;
  SUBCASE("crashes and partitions") {}
  SUBCASE("power losses") { chaos.fate = DiskFate::unsynced_lost; }
  SUBCASE("pauses, lost messages and second copies") {
    chaos.pauses = true;
    chaos.loss = 0.02;
    chaos.duplication = 0.1;
  }
  SUBCASE("the younger gives up") { chaos.parameters.deadlocks = DeadlockRule::wait_die; }
  SUBCASE("deadlocks are found") { chaos.parameters.deadlocks = DeadlockRule::detection; }
  SUBCASE("deadlocks end by themselves") { chaos.parameters.deadlocks = DeadlockRule::timeout; }
  SUBCASE("optimistic") { chaos.parameters.concurrency_control = ConcurrencyControl::optimistic; }
  SUBCASE("optimistic, with power losses") {
    chaos.parameters.concurrency_control = ConcurrencyControl::optimistic;
    chaos.fate = DiskFate::unsynced_lost;
  }
  SUBCASE("votes with a majority") { chaos.parameters.protocol = Protocol::paxos; }
  SUBCASE("votes with a majority of five, power losses and copies") {
    chaos.parameters.protocol = Protocol::paxos;
    chaos.parameters.acceptors = 5;
    chaos.nodes = 5;
    chaos.fate = DiskFate::unsynced_lost;
    chaos.loss = 0.02;
    chaos.duplication = 0.1;
  }
  SUBCASE("votes with a majority, optimistic") {
    chaos.parameters.protocol = Protocol::paxos;
    chaos.parameters.concurrency_control = ConcurrencyControl::optimistic;
  }
  SUBCASE("three phases, as long as a silence is a crash") {
    chaos.parameters.protocol = Protocol::three_phase;
    chaos.partitions = false;
  }
  CHECK(testing::expect_kept(40, chaos, strict) > 40 * 100);
}

TEST_CASE("who only reads has seen one state, whoever took his locks away in between") {
  Chaos chaos;
  chaos.looks = 0.5;
  chaos.touched = 2;
  SUBCASE("wounded, or forgotten in a crash") {}
  SUBCASE("the younger gives up") { chaos.parameters.deadlocks = DeadlockRule::wait_die; }
  SUBCASE("votes with a majority, optimistic") {
    chaos.parameters.protocol = Protocol::paxos;
    chaos.parameters.concurrency_control = ConcurrencyControl::optimistic;
  }
  CHECK(testing::expect_kept(20, chaos, strict) > 20 * 100);
}

TEST_CASE("read committed lets others change what was read") {
  Chaos chaos;
  chaos.crashes = chaos.partitions = false;
  chaos.keys = 3;
  chaos.written = 1;
  chaos.touched = 2;
  chaos.parameters.isolation = Isolation::read_committed;
  const testing::Aftermath aftermath = live_through(chaos);
  CHECK(isolates(IsolationLevel::read_committed)(aftermath) == "");
  CHECK(isolates(IsolationLevel::serializable)(aftermath) != "");
}

TEST_CASE("three phases and a partition: both sides decide for themselves") {
  Chaos chaos;
  chaos.parameters.protocol = Protocol::three_phase;
  chaos.crashes = false;
  chaos.nodes = 4;
  std::size_t halves = 0;
  for (chaos.seed = 1; chaos.seed <= 20; ++chaos.seed) {
    if (!isolates(IsolationLevel::read_atomic)(live_through(chaos)).empty()) ++halves;
  }
  CHECK(halves > 0);
}

}  // namespace
}  // namespace faultline::atomic_commit
