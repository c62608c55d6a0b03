// What follows from the parameters, and what cannot be.
#include <doctest/doctest.h>

#include "models/transactions/atomic_commit/atomic_commit.hpp"

namespace faultline::atomic_commit {
namespace {

Settlement settled(Parameters& parameters) {
  ServiceView view;
  view.name = "bank";
  view.nodes.resize(4);
  Settlement out;
  AtomicCommit::settle(parameters, view, out);
  return out;
}

void is_refused(Parameters parameters, const std::string& parameter) {
  const Settlement refused = settled(parameters);
  REQUIRE(refused.problems.size() == 1);
  CHECK(refused.problems[0].parameter == parameter);
}

TEST_CASE("what would do nothing is refused") {
  Parameters two_phase;
  CHECK(settled(two_phase).problems.empty());
  two_phase.acceptors = 3;
  is_refused(two_phase, "acceptors");
  Parameters optimistic;
  optimistic.concurrency_control = ConcurrencyControl::optimistic;
  CHECK(settled(optimistic).problems.empty());
  optimistic.deadlocks = DeadlockRule::wound_wait;
  is_refused(optimistic, "deadlocks");
}

TEST_CASE("Paxos Commit has three acceptors unless told otherwise, each a node") {
  Parameters paxos;
  paxos.protocol = Protocol::paxos;
  CHECK(settled(paxos).problems.empty());
  CHECK(paxos.acceptors == 3);
  paxos.acceptors = 5;
  is_refused(paxos, "acceptors");
}

}  // namespace
}  // namespace faultline::atomic_commit
