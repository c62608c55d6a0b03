// Whom a window has wait, through the whole of the simulator. (How long, says
// tests/sim/components/rpc.)
#include <string>

#include <doctest/doctest.h>
#include <fmt/format.h>

#include "tests/sim/run/whole_run.hpp"

namespace faultline::testing {
namespace {

// One request at a time, each for 50 ms: 20 a second, of the 100 that there are.
TEST_CASE("a window holds for those who know the service by its name") {
  const WholeRun world(R"json({"seed": 5, "duration": "10s",
      "topology": {"regions": {"here": 3}, "within": {"latency": "100us"}},
      "services": {
        "shop": {"model": "microservice", "on": "here/0", "work": "0s", "upstream": "www"},
        "www": {"model": "dns", "on": "here/1", "upstream": "payments"},
        "payments": {"model": "microservice", "on": "here/2", "work": "0s", "wait": "50ms",
                     "window": 1}},
      "workloads": {"buyers": {"target": "shop", "mix": {"get": 1},
                               "arrivals": {"poisson": "100/s"}}}})json");
  const Json services = world.result()["services"];
  CHECK(services["shop"]["phases"]["all"]["held_back"] > 500);
  CHECK(services["payments"]["phases"]["all"]["requests"] < 250);
  CHECK(services["payments"]["phases"]["all"]["requests"] > 150);
}

TEST_CASE("a window for which nobody would wait is refused") {
  const auto problems = [](const std::string& target, const std::string& in_front) {
    const std::string text = fmt::format(
        R"json({{"topology": {{"regions": {{"here": 2}}}},
        "services": {{{}"payments": {{"model": "microservice", "window": 1}}}},
        "workloads": {{"buyers": {{"target": "{}", "mix": {{"get": 1}}}}}}}})json",
        in_front, target);
    try {
      read_scenario(Document::parse(text, "x.json"), registry(), ".");
      return std::string();
    } catch (const BadInput& error) {
      return std::string(error.what());
    }
  };
  const std::string shop = R"json("shop": {"model": "microservice", "upstream": "payments"}, )json";
  const std::string name = R"json("www": {"model": "dns", "upstream": "payments"}, )json";
  const std::string why = "/services/payments: the window has no effect";
  CHECK(problems("shop", shop).empty());
  CHECK(problems("payments", "").find(why) != std::string::npos);
  CHECK(problems("www", name).find(why) != std::string::npos);
}

}  // namespace
}  // namespace faultline::testing
