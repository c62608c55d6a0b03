// What snapshot isolation costs, in round trips and syncs of a disk; and who waits for a
// coordinator that is gone.
#include <doctest/doctest.h>

#include "models/transactions/percolator/percolator.hpp"

#include "tests/sim/model/conversation.hpp"
#include "tests/sim/model/group_commit.hpp"

namespace faultline::percolator {
namespace {

using namespace std::chrono_literals;
using testing::Stage;

constexpr Duration trip = 20ms;
constexpr Duration record =
    20us + 2ms;  // into the disk's cache, and from there (model/cluster.hpp)

/// Keys 0 to 3 live on nodes 0 to 3, of which node 0 is the oracle. The client is as far from all
/// as they are from each other.
struct Clinic : testing::Conversation<Percolator> {
  explicit Clinic(const Parameters& given)
      : Conversation(given, Stage{.nodes = 4, .fsync = Distribution::constant(2e-3)}) {
    silent = true;
    patience = 3s;
    latency(0, {0}, 0);  // the oracle reserves timestamps
  }

  /// How long a transaction takes that has to end well.
  Duration latency(std::size_t coordinator, const std::vector<Key>& keys, std::size_t writes) {
    last = transact(coordinator, keys, writes, 100 + 10 * history.operations.size());
    run_for(3s);
    REQUIRE(operation(last).outcome == Outcome::ok);
    return operation(last).latency();
  }
  /// What the last transaction read first, second, ...
  Value seen(OperationId place) const { return operation(last + 1 + place).observed; }
  std::size_t unfinished() const {
    std::size_t all = 0;
    for (std::size_t number = 0; number < 4; ++number) {
      if (node(number) != nullptr) all += node(number)->unfinished();
    }
    return all;
  }

  OperationId last = 0;
};

TEST_CASE("latency is round trips and syncs: five and two, for reads two and none") {
  Clinic clinic{Parameters()};
  const auto takes = [&](Duration expected, std::size_t coordinator, const std::vector<Key>& keys,
                         std::size_t writes) {
    const Duration latency = clinic.latency(coordinator, keys, writes);
    CHECK(latency >= expected);
    CHECK(latency < expected + 1us);
  };
  // The client's own, then: start timestamp, read, prewrite, commit timestamp, commit.
  takes(trip + 5 * trip + 2 * record, 3, {1, 2}, 2);
  takes(trip + 5 * trip + 2 * record, 3, {1, 2}, 1);
  // The oracle itself has timestamps at once, and whoever has the keys, these.
  takes(trip + 3 * trip + 2 * record, 0, {1, 2}, 2);
  takes(trip + 2 * trip + 2 * record, 3, {3}, 1);
  takes(trip + 2 * record, 0, {0}, 1);
  // Who writes nothing needs the start timestamp and the snapshot.
  takes(trip + 2 * trip, 3, {1, 2}, 0);
  CHECK(clinic.unfinished() == 0);
}

TEST_CASE("with bounded clocks: three and two and twice the uncertainty, for reads one") {
  Parameters parameters;
  parameters.timestamps = Timestamps::bounded_clocks;
  parameters.clock_uncertainty = 7ms;
  Clinic clinic(parameters);
  const Duration writes = clinic.latency(3, {1, 2}, 2);
  const Duration expected = trip + 3 * trip + 2 * record + 2 * 7ms;
  CHECK(writes >= expected);
  CHECK(writes < expected + 3us);  // timestamps are whole microseconds
  CHECK(clinic.latency(3, {1, 2}, 0) == trip + trip);
}

TEST_CASE("a coordinator that dies before it commits: who comes next takes its locks away") {
  Parameters parameters;
  parameters.lock_ttl = 400ms;
  Clinic clinic(parameters);
  clinic.transact(3, {1, 2}, 2, 7);
  // There, the timestamp, the snapshot, the locks; they are on their way back.
  clinic.run_for(trip / 2 + 2 * trip + trip / 2 + record + 1ms);
  clinic.crash(3);
  clinic.run_for(10s);
  CHECK(clinic.unfinished() == 2);  // nobody has come

  // Both locks are old by now: each is looked up at the primary, which is on node 1.
  const Duration latency = clinic.latency(0, {1, 2}, 0);
  CHECK(latency >= trip + trip + trip + record);
  CHECK(latency < trip + trip + trip + 2 * record);
  CHECK(clinic.seen(0) == nil);
  CHECK(clinic.seen(1) == nil);
  CHECK(clinic.count(lock_rolled_back) == 2);
  CHECK(clinic.unfinished() == 0);
}

TEST_CASE("what was committed at the primary is rolled forward elsewhere") {
  Parameters parameters;
  parameters.lock_ttl = 100ms;
  Clinic clinic(parameters);
  const OperationId write = clinic.transact(3, {1, 2}, 2, 7);
  clinic.run_for(trip / 2 + 3 * trip);
  clinic.cut({1}, {2});  // the primary's shard cannot tell the other
  clinic.run_for(200ms);
  CHECK(clinic.operation(write).outcome == Outcome::ok);
  CHECK(clinic.unfinished() == 2);  // the decision, and a lock
  clinic.heal();
  clinic.latency(0, {1, 2}, 0);
  CHECK(clinic.seen(0) == 7);
  CHECK(clinic.seen(1) == 8);
  CHECK(clinic.count(lock_rolled_forward) == 1);
  CHECK(clinic.unfinished() == 0);
}

TEST_CASE("without the oracle nothing begins") {
  Clinic clinic{Parameters()};
  clinic.crash(0);
  const OperationId read = clinic.transact(3, {1, 2}, 0, nil);
  clinic.run_for(1s);
  CHECK(clinic.operation(read).error == Error::unavailable);
}

TEST_CASE("a hundred who write at once share the syncs of a disk") {
  const Duration alone = testing::together<Percolator>(Parameters(), 1);
  // Each has three records written, the oracle's included, and waits for the sync before its own.
  CHECK(testing::together<Percolator>(Parameters(), 100) < alone + 3 * record + 1ms);
}

}  // namespace
}  // namespace faultline::percolator
