// A warm cache has its steady hit ratio in the first second, and no read is stale because of it.
#include <cmath>
#include <string>

#include <doctest/doctest.h>
#include <fmt/format.h>

#include "tests/sim/run/whole_run.hpp"

namespace faultline::testing {
namespace {

/// One second of 5,000 requests.
std::string first_second(const char* cache, const char* workload) {
  return fmt::format(R"json({{
      "duration": "1s", "settle": "1s",
      "topology": {{"regions": {{"here": {{"hosts": 4}}}}, "within": {{"latency": "50us"}}}},
      "services": {{
        "cache": {{"model": "cache", "upstream": "store", {}}},
        "store": {{"model": "leader_follower", "failover": "none", "on": "here/3"}}}},
      "workloads": {{"app": {{"target": "cache",
                             "arrivals": {{"poisson": "5000/s"}}, {}}}}}}})json",
                     cache, workload);
}

/// Within four standard deviations of 5,000 draws, which are at most 0.007.
void check_hit_ratio(const WholeRun& world, double expected) {
  const double ratio = world.run().recorder().services()[0].back().ratio("hit_ratio").value();
  CAPTURE(ratio);
  CHECK(std::abs(ratio - expected) < 0.028);
}

TEST_CASE("a warm LRU cache hits as Che's approximation says at once") {
  // See hit_ratio_test.cpp.
  check_hit_ratio(WholeRun(first_second(R"("warm": true, "nodes": 1, "entries": 1000)",
                                        R"("mix": {"get": 1},
                                           "keys": {"zipfian": 0.8, "count": 10000})")),
                  0.4367);
}

TEST_CASE("each node of a warm distributed cache holds its own keys") {
  // 3 x 10,000 of 50,000 keys. A cold one hits 5 % in its first second.
  check_hit_ratio(WholeRun(first_second(R"("warm": true, "nodes": 3)",
                                        R"("mix": {"get": 1},
                                           "keys": {"uniform": true, "count": 50000})")),
                  0.6);
}

TEST_CASE("entries of a warm cache are of all ages") {
  // Each key is read 0.5 times a second and kept for 6 s: LT / (1 + LT) = 3 / 4.
  check_hit_ratio(WholeRun(first_second(R"("warm": true, "nodes": 1, "ttl": "6s")",
                                        R"("mix": {"get": 1},
                                           "keys": {"uniform": true, "count": 10000})")),
                  0.75);
}

TEST_CASE("a warm cache in front of a linearizable store is linearizable") {
  const WholeRun world(first_second(R"("warm": true, "nodes": 1)",
                                    R"("mix": {"get": 9, "put": 1},
                                       "keys": {"uniform": true, "count": 5000})"));
  check_hit_ratio(world, 1);
  CHECK(world.result()["checks"]["linearizable"]["verdict"] == "valid");
}

}  // namespace
}  // namespace faultline::testing
