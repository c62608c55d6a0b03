// Percolator under random crashes, power losses and partitions: every transaction sees a snapshot
// of all that had ended before it began, and no update is lost; with read keys locked, too, all of
// them are as if one after the other.
#include "tests/models/transactions/percolator/chaos.hpp"

#include <doctest/doctest.h>

namespace faultline::percolator {
namespace {

using testing::proves;

TEST_CASE("a snapshot of all that had ended, whatever fails") {
  Chaos chaos;
  SUBCASE("crashes and partitions") {}
  SUBCASE("power losses") { chaos.fate = DiskFate::unsynced_lost; }
  SUBCASE("pauses, lost messages and second copies") {
    chaos.pauses = true;
    chaos.loss = 0.02;
    chaos.duplication = 0.1;
  }
  SUBCASE("few versions, and locks that do not wait for slow coordinators") {
    chaos.parameters.versions = 1;
    chaos.parameters.lock_ttl = std::chrono::milliseconds(20);
  }
  SUBCASE("clocks that keep their bounds") { chaos = by_clocks(); }
  SUBCASE("the same, with power losses") {
    chaos = by_clocks();
    chaos.fate = DiskFate::unsynced_lost;
  }
  CHECK(testing::expect_kept(20, chaos, proves(IsolationLevel::strong_snapshot_isolation)) >
        20 * 100);
}

TEST_CASE("clocks that are more wrong than assumed show old snapshots") {
  Chaos chaos = by_clocks();
  chaos.clock_skew = 5 * *chaos.parameters.clock_uncertainty;
  CHECK(testing::caught_within(
      10,
      [&](std::uint64_t seed) {
        chaos.seed = seed;
        return live_through(chaos);
      },
      proves(IsolationLevel::strong_snapshot_isolation)));
}

TEST_CASE("one after the other, if what is read is locked") {
  Chaos chaos;
  SUBCASE("crashes and partitions") {}
  SUBCASE("power losses") { chaos.fate = DiskFate::unsynced_lost; }
  SUBCASE("by clocks") { chaos = by_clocks(); }
  chaos.parameters.isolation = Isolation::serializable;
  chaos.written = 1;
  CHECK(testing::expect_kept(20, chaos, proves(IsolationLevel::strict_serializable)) > 20 * 100);
}

TEST_CASE("write skew happens, and is all that happens") {
  Chaos chaos;
  chaos.crashes = chaos.partitions = false;
  chaos.touched = 2;
  chaos.written = 1;
  const testing::Aftermath aftermath = live_through(chaos);
  CHECK(proves(IsolationLevel::strong_snapshot_isolation)(aftermath) == "");
  const IsolationResult result = check_isolation(transactions_of(aftermath.history).history);
  CHECK(result[IsolationLevel::serializable].verdict == Verdict::invalid);
  CHECK(result.find(Anomaly::write_skew) != nullptr);
}

}  // namespace
}  // namespace faultline::percolator
