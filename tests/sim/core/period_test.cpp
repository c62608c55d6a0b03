// Periods: what is too short to be meant.
#include "sim/core/period.hpp"

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "tests/sim/core/refusal.hpp"

using namespace faultline;
using namespace std::chrono_literals;

namespace {

struct Spans {
  Duration heartbeat = 50ms;
  std::optional<Duration> check_every;
  Duration anti_entropy{0};
};

const ParameterTable<Spans>& spans() {
  static const ParameterTable<Spans> lines{
      period("heartbeat", &Spans::heartbeat, "how often it says that it is alive"),
      period("check_every", &Spans::check_every, "how often it looks; never if not given"),
      period_or_zero("anti_entropy", &Spans::anti_entropy, "how often it compares; 0s: never"),
  };
  return lines;
}

std::string complaint_about(std::string_view name, const ParameterValue& value) {
  return testing::refusal_in(spans(), name, value);
}

}  // namespace

TEST_CASE("what comes back after less than a microsecond would never end") {
  for (const char* name : {"heartbeat", "check_every"}) {
    CAPTURE(name);
    CHECK(complaint_about(name, std::string("1ns")) == "\"1ns\" is out of range (at least 1us)");
    CHECK(complaint_about(name, std::string("0s")) == "\"0s\" is out of range (at least 1us)");
    CHECK(complaint_about(name, std::string("1us")) == "nothing is wrong");
  }
}

TEST_CASE("nothing may stand for never") {
  CHECK(complaint_about("anti_entropy", std::string("999ns")) ==
        "\"999ns\" is out of range (0s, or at least 1us)");
  CHECK(complaint_about("anti_entropy", std::string("-1s")) ==
        "\"-1s\" is out of range (at least 0s)");
  const std::vector<ParameterValue> sound{std::string("0s"), std::string("1us"), std::string("1h"),
                                          std::int64_t{0}};
  for (const ParameterValue& value : sound) {
    CHECK(complaint_about("anti_entropy", value) == "nothing is wrong");
  }
}
