// Spanner with one line wrong, and the isolation checks that notice.
#include <doctest/doctest.h>

#include "tests/models/transactions/spanner/chaos.hpp"

namespace faultline::spanner {
namespace {

const testing::Judge isolated = testing::proves(IsolationLevel::strict_serializable);

TEST_CASE("without a commit wait who begins later may not see it") {
  // Clocks differ by more than a log needs.
  Chaos chaos;
  chaos.clock_skew = chaos.parameters.clock_uncertainty = std::chrono::milliseconds(20);
  chaos.latency = Distribution::uniform(0.5e-3, 2e-3);
  chaos.crashes = chaos.partitions = false;
  chaos.looks = 0.6;
  testing::expect_caught(Flaw::commits_early, 5, isolated, chaos);
}
TEST_CASE("a new leader has to know what was voted before it") {
  testing::expect_caught(Flaw::forgets_what_was_voted, 10, isolated, Chaos());
}
TEST_CASE("a replica must not answer before it is safe") {
  testing::expect_caught(Flaw::reads_unsafely, 5, isolated, Chaos());
}
TEST_CASE("the coordinator has to hear all votes") {
  testing::expect_caught(Flaw::ignores_votes, 10, isolated, Chaos());
}

}  // namespace
}  // namespace faultline::spanner
