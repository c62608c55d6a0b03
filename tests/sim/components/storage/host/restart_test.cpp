// A node that comes back to all who have asked it again and again meanwhile.
#include <string>

#include <doctest/doctest.h>

#include "tests/sim/run/whole_run.hpp"

namespace faultline::testing {
namespace {

TEST_CASE("a service of sagas that was down reads each row once, and catches up") {
  const WholeRun world(R"json({
      "duration": "20s", "warmup": "1s", "settle": "0s",
      "topology": {"regions": {"here": {"hosts": 3, "host": {
          "disk": {"access": "1ms", "write": "20us", "fsync": "0.1ms", "bandwidth": "500MBps"}}}},
          "within": {"latency": "0.25ms"}},
      "services": {"s": {"model": "saga",
          "storage": "btree", "storage_rows": 1000000, "storage_cache": "10MB"}},
      "workloads": {"w": {"target": "s", "arrivals": {"constant": "300/s"}, "timeout": "5s",
          "keys": {"count": 1000000, "uniform": true},
          "mix": {"transaction": 1, "get": 1}, "transaction": {"keys": 2, "writes": 1}}},
      "faults": [{"label": "crash", "at": "2s", "for": "8s", "crash": "s/1"}]})json");
  const Json result = world.result();
  const Json& served = result["workloads"]["w"]["phases"]["after crash"];
  CHECK(served["availability"].get<double>() > 0.85);
  // A get looks at one row, a transaction at two: 4,500 in ten seconds, and what was missed.
  const Json& disk = result["services"]["s"]["phases"]["after crash"];
  CHECK(disk["reads_from_disk"].get<double>() < 7000);
}

}  // namespace
}  // namespace faultline::testing
