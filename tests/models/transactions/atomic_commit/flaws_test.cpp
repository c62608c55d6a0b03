// Each way to commit with one line wrong, and the isolation checks that notice.
#include <doctest/doctest.h>

#include "tests/models/transactions/atomic_commit/chaos.hpp"

namespace faultline::atomic_commit {
namespace {

const testing::Judge serial = isolates(IsolationLevel::serializable);

TEST_CASE("locks given back with the vote are missed") {
  testing::expect_caught(Flaw::releases_before_deciding, 12, serial, Chaos());
}
TEST_CASE("a vote forgotten in a crash is missed") {
  testing::expect_caught(Flaw::forgets_its_vote, 25, serial, Chaos());
}
TEST_CASE("a majority of votes is not enough") {
  testing::expect_caught(Flaw::commits_without_all, 12, serial, Chaos());
}
TEST_CASE("a majority of votes is not enough for three phases either") {
  Chaos chaos;
  chaos.parameters.protocol = Protocol::three_phase;
  chaos.partitions = false;  // behind one even the sound protocol breaks
  testing::expect_caught(Flaw::commits_without_all, 25, serial, chaos);
}
TEST_CASE("reading without locks is noticed") {
  testing::expect_caught(Flaw::reads_without_locks, 12, serial, Chaos());
}
TEST_CASE("optimistic transactions that compare no versions are noticed") {
  Chaos chaos;
  chaos.parameters.concurrency_control = ConcurrencyControl::optimistic;
  testing::expect_caught(Flaw::reads_without_locks, 12, serial, chaos);
}
TEST_CASE("a decision that is made without a look at the votes is noticed") {
  Chaos chaos;
  chaos.parameters.protocol = Protocol::paxos;
  testing::expect_caught(Flaw::settles_blindly, 25, serial, chaos);
}

}  // namespace
}  // namespace faultline::atomic_commit
