// Sagas with one line wrong, and what notices.
#include <doctest/doctest.h>

#include "tests/models/transactions/saga/chaos.hpp"

namespace faultline::saga {
namespace {

const testing::Judge wholly_and_once = testing::keeps_invariants();

TEST_CASE("a compensation that is forgotten is missed") {
  testing::expect_caught(Flaw::forgets_a_compensation, 20, wholly_and_once, Chaos());
}
TEST_CASE("an outbox that is lost in a crash leaves half a saga") {
  Chaos chaos;
  chaos.parameters.style = Style::choreographed;
  testing::expect_caught(Flaw::loses_its_outbox, 20, wholly_and_once, chaos);
}

/// Messages come twice, and are sent again when their answers are lost.
Chaos stuttering() {
  Chaos chaos;
  chaos.duplication = 0.1;
  chaos.loss = 0.02;
  return chaos;
}
TEST_CASE("a step that is compensated twice is counted") {
  testing::expect_caught(Flaw::compensates_twice, 20, wholly_and_once, stuttering());
}
TEST_CASE("a step that is done twice is counted") {
  testing::expect_caught(Flaw::steps_twice, 20, wholly_and_once, stuttering());
}

TEST_CASE("a reservation that others can see is a dirty read") {
  Chaos chaos;
  chaos.parameters.style = Style::try_confirm_cancel;
  testing::expect_caught(Flaw::shows_reservations, 20, isolates(IsolationLevel::read_committed),
                         chaos);
}

}  // namespace
}  // namespace faultline::saga
