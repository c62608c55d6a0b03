// Spanner under random crashes, power losses and partitions: every transaction is as if alone, in
// an order that agrees with real time, and none stays open.
#include "tests/models/transactions/spanner/chaos.hpp"

#include <doctest/doctest.h>

namespace faultline::spanner {
namespace {

using namespace std::chrono_literals;
using testing::proves;

constexpr std::uint64_t seeds = 50;

const testing::Judge in_some_order = testing::isolates(IsolationLevel::serializable);
const testing::Judge in_real_time = proves(IsolationLevel::strict_serializable);

auto run_of(Chaos chaos) {
  return [chaos](std::uint64_t seed) mutable {
    chaos.seed = seed;
    return live_through(chaos);
  };
}

TEST_CASE("one after the other in real time, whatever fails") {
  Chaos chaos;
  testing::Judge judge = in_real_time;
  SUBCASE("crashes and partitions") {}
  SUBCASE("power losses") {
    chaos.fate = DiskFate::unsynced_lost;
    chaos.parameters.rules.durability = Durability::fsync;
  }
  SUBCASE("pauses, lost messages and second copies") {
    chaos.pauses = true;
    chaos.loss = 0.02;
    chaos.duplication = 0.1;
    judge =
        testing::isolates(IsolationLevel::strict_serializable);  // many do not hear how it ended
  }
  SUBCASE("snapshots in the place of logs") { chaos.parameters.rules.snapshot_threshold = 20; }
  CHECK(testing::expect_kept(seeds, chaos, judge) > seeds * 200);
}

TEST_CASE("who reads the past sees one moment of it") {
  Chaos chaos;
  chaos.looks = 0.6;
  chaos.parameters.read_age = 100ms;
  CHECK(testing::expect_kept(seeds, chaos, in_some_order) > seeds * 200);
  CHECK(testing::caught_within(seeds, run_of(chaos), in_real_time));
}

TEST_CASE("clocks that are more wrong than assumed break real time, and nothing else") {
  Chaos chaos;
  chaos.crashes = chaos.partitions = false;  // leaders stay
  chaos.parameters.rules.election_timeout_min = 1s;
  chaos.parameters.rules.election_timeout_max = 2s;
  chaos.clock_skew = 8 * chaos.parameters.clock_uncertainty;
  CHECK(testing::expect_kept(seeds, chaos, in_some_order) > seeds * 200);
  CHECK(testing::caught_within(seeds, run_of(chaos), in_real_time));
}

}  // namespace
}  // namespace faultline::spanner
