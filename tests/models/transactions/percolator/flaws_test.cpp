// Percolator with one line wrong, and the isolation checks that notice.
#include <doctest/doctest.h>

#include "tests/models/transactions/percolator/chaos.hpp"

namespace faultline::percolator {
namespace {

const testing::Judge isolated = testing::proves(IsolationLevel::strong_snapshot_isolation);

TEST_CASE("without a look at newer versions updates are lost") {
  testing::expect_caught(Flaw::ignores_newer_versions, 5, isolated, Chaos());
}
TEST_CASE("a read that does not wait for locks misses half of a transaction") {
  testing::expect_caught(Flaw::reads_past_locks, 5, isolated, Chaos());
}
TEST_CASE("a coordinator that was taken for dead must not commit") {
  Chaos chaos;
  chaos.parameters.lock_ttl = std::chrono::milliseconds(20);
  testing::expect_caught(Flaw::commits_without_lock, 10, isolated, chaos);
}
TEST_CASE("whoever cleans up has to ask the primary") {
  Chaos chaos;
  chaos.parameters.lock_ttl = std::chrono::milliseconds(20);
  testing::expect_caught(Flaw::ignores_primary, 10, isolated, chaos);
}
TEST_CASE("timestamps are reserved before they are handed out") {
  testing::expect_caught(Flaw::reserves_nothing, 5, isolated, Chaos());
}
TEST_CASE("who does not wait for the clocks of others is missed by those who come next") {
  testing::expect_caught(Flaw::commits_early, 10, isolated, by_clocks());
}
TEST_CASE("a commit must not be older than what was read before it") {
  testing::expect_caught(Flaw::ignores_readers, 10, isolated, by_clocks());
}

}  // namespace
}  // namespace faultline::percolator
