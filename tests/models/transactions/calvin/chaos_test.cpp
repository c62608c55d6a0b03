// One order for all, whatever fails: strictly serializable; and with one line wrong it is not.
#include "tests/models/transactions/calvin/chaos.hpp"

#include <doctest/doctest.h>

namespace faultline::calvin {
namespace {

const testing::Judge strict = testing::isolates(IsolationLevel::strict_serializable);

TEST_CASE("strictly serializable whatever fails") {
  Chaos chaos;
  SUBCASE("crashes and partitions") {}
  SUBCASE("power losses") { chaos.fate = DiskFate::unsynced_lost; }
  SUBCASE("pauses, lost messages and second copies") {
    chaos.pauses = true;
    chaos.loss = 0.02;
    chaos.duplication = 0.1;
  }
  CHECK(testing::expect_kept(40, chaos, strict) > 40 * 100);
}

TEST_CASE("strictly serializable where transactions take time and overtake each other") {
  Chaos chaos;
  chaos.parameters.work = Distribution::constant(5e-3);
  chaos.clients = 12;
  chaos.outage = std::chrono::milliseconds(100);  // back while clients still wait
  chaos.loss = 0.02;
  SUBCASE("crashes and partitions") {}
  SUBCASE("power losses") { chaos.fate = DiskFate::unsynced_lost; }
  CHECK(testing::expect_kept(40, chaos, strict) > 40 * 100);
}

TEST_CASE("a shard with an order of its own is noticed") {
  testing::expect_caught(Flaw::follows_its_own_order, 25, strict, Chaos());
}
TEST_CASE("a transaction that happens twice is noticed") {
  Chaos chaos;
  chaos.duplication = 0.1;
  testing::expect_caught(Flaw::takes_copies, 25, strict, chaos);
}
TEST_CASE("an order that is followed before it is on disk is noticed") {
  Chaos chaos;
  chaos.fate = DiskFate::unsynced_lost;
  chaos.parameters.epoch = std::chrono::milliseconds(2);  // often just about to
  chaos.between_faults = std::chrono::milliseconds(100);
  chaos.outage = std::chrono::milliseconds(100);
  chaos.partitions = false;
  chaos.clients = 12;
  testing::expect_caught(Flaw::orders_before_syncing, 150, strict, chaos);
}

}  // namespace
}  // namespace faultline::calvin
