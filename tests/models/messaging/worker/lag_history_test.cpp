#include "models/messaging/records/lag_history.hpp"

#include <doctest/doctest.h>

namespace faultline::messaging {
namespace {

using namespace std::chrono_literals;

/// A minute in which the lag is 5 records until `from` seconds, and then grows by 200 a second.
LagHistory rising_from(int from) {
  LagHistory lags;
  for (int second = 1; second <= 60; ++second) {
    const int late = std::max(second - from, 0);
    lags.add({Time{1s * second}, 5 + 200 * static_cast<std::uint64_t>(late), 1s * late});
  }
  return lags;
}

TEST_CASE("a lag that grows is told with its rate, and with its start if that came late") {
  const auto always = rising_from(0).growth(Time{60s});
  REQUIRE(always);
  CHECK(always->rate == 200);
  CHECK_FALSE(always->since);
  const auto late = rising_from(35).growth(Time{60s});
  REQUIRE(late);
  CHECK(late->rate == 200);
  CHECK(late->since == Time{35s});
  CHECK_FALSE(rising_from(60).growth(Time{60s}));
}

}  // namespace
}  // namespace faultline::messaging
