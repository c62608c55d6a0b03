// Sagas under random crashes, power losses and partitions: each is done or compensated, wholly and
// once; and what others see meanwhile.
#include "tests/models/transactions/saga/chaos.hpp"

#include <doctest/doctest.h>

namespace faultline::saga {
namespace {

TEST_CASE("every saga is done or compensated, wholly and once, whatever fails") {
  Chaos chaos;
  SUBCASE("crashes and partitions") {}
  SUBCASE("power losses") { chaos.fate = DiskFate::unsynced_lost; }
  SUBCASE("pauses, lost messages and second copies") {
    chaos.pauses = true;
    chaos.loss = 0.02;
    chaos.duplication = 0.1;
  }
  SUBCASE("given up if a service is silent") {
    chaos.parameters.recovery = Recovery::backward;
    chaos.pauses = true;
  }
  SUBCASE("choreographed") { chaos.parameters.style = Style::choreographed; }
  SUBCASE("choreographed, with power losses, lost messages and second copies") {
    chaos.parameters.style = Style::choreographed;
    chaos.fate = DiskFate::unsynced_lost;
    chaos.loss = 0.02;
    chaos.duplication = 0.1;
  }
  SUBCASE("reserved first") { chaos.parameters.style = Style::try_confirm_cancel; }
  constexpr std::uint64_t seeds = 50;
  std::size_t ok = 0;
  for (chaos.seed = 1; chaos.seed <= seeds; ++chaos.seed) {
    CAPTURE(chaos.seed);
    const testing::Aftermath aftermath = live_through(chaos);
    CHECK(testing::keeps_invariants()(aftermath) == "");
    ok += aftermath.ok;
  }
  CHECK(ok > seeds * 50);
}

/// Business alone goes wrong: a service refuses one step in ten.
Chaos calm() {
  Chaos chaos;
  chaos.crashes = chaos.partitions = false;
  return chaos;
}
std::string seen(IsolationLevel level, const Chaos& chaos) {
  return isolates(level)(live_through(chaos));
}

TEST_CASE("others see what is half done") {
  Chaos chaos = calm();
  SUBCASE("orchestrated") {}
  SUBCASE("choreographed") { chaos.parameters.style = Style::choreographed; }
  // What is taken back was read by somebody (G1a).
  const std::string aborted = seen(IsolationLevel::read_committed, chaos);
  CHECK(aborted.find("which wrote it, failed") != std::string::npos);
  // Without that, two sagas that overtake each other have each read what the other wrote (G1c).
  chaos.parameters.refusals = 0;
  const std::string circular = seen(IsolationLevel::read_committed, chaos);
  CHECK(circular.find("circular information flow") != std::string::npos);
}

TEST_CASE("reservations hide it, and keep apart what is reserved") {
  Chaos chaos = calm();
  chaos.parameters.style = Style::try_confirm_cancel;
  for (chaos.seed = 1; chaos.seed <= 10; ++chaos.seed) {
    CAPTURE(chaos.seed);
    chaos.only_read = 0;
    CHECK(seen(IsolationLevel::serializable, chaos) == "");
    // What is only read nobody reserves.
    chaos.only_read = 2;
    CHECK(seen(IsolationLevel::read_committed, chaos) == "");
    CHECK(seen(IsolationLevel::serializable, chaos) != "");
  }
}

}  // namespace
}  // namespace faultline::saga
