// Keys that stay in the region of their users.
#include <string>

#include <doctest/doctest.h>

#include "sim/components/placement/settings.hpp"

#include "tests/sim/run/whole_run.hpp"

namespace faultline::testing {
namespace {

/// Four shards on the hosts of `where`, and users who ask for keys of their region, or not.
void check_homes(const std::string& where) {
  const WholeRun world(R"json({
      "seed": 1, "duration": "5s",
      "topology": {"regions": {"eu": 2, "us": 2, "asia": 0}, "within": {"latency": "0.25ms"},
                   "links": [{"between": ["eu", "us"], "latency": "40ms"},
                             {"between": ["eu", "asia"], "latency": "50ms"},
                             {"between": ["us", "asia"], "latency": "50ms"}]},
      "services": {
        "store": {"model": "sharded", "upstream": "shard", "partitioner": "geographic",
                  "keys": 1001, "routing": "client", "nodes": 1},
        "shard": {"model": "leader_follower", "failover": "none", "copies": 4, "nodes": 1,
                  "on": )json" +
                       where +
                       R"json(}},
      "workloads": {
        "europeans": {"target": "store", "from": "eu", "arrivals": {"poisson": "200/s"},
                      "keys": {"count": 500, "uniform": true}},
        "americans": {"target": "store", "from": "us", "arrivals": {"poisson": "200/s"},
                      "keys": {"first": 500, "count": 501, "uniform": true}},
        "travellers": {"target": "store", "from": "us", "arrivals": {"poisson": "200/s"},
                       "keys": {"count": 500, "uniform": true}}}})json");
  const Json users = world.result()["workloads"];
  const auto latency = [&](const char* who, const char* figure) {
    return users[who]["phases"]["all"]["latency"][figure].get<double>();
  };
  CHECK(latency("europeans", "max") < 5e-3);
  CHECK(latency("americans", "max") < 5e-3);
  CHECK(latency("travellers", "p50") > 80e-3);
  for (const std::uint64_t requests : world.run().recorder().services()[1].back().requests) {
    CHECK(requests > 0);  // every shard has keys
  }
}

TEST_CASE("whoever asks for keys of his own region finds them there") {
  check_homes(R"(["eu", "us"])");
}

TEST_CASE("wherever a shard is listed, it has the keys of its region") {
  check_homes(R"(["us/1", "eu/0", "eu/1", "us/0"])");
}

TEST_CASE("who joins a region takes keys of that region alone") {
  PartitionerSettings settings;
  settings.kind = PartitionerKind::geographic;
  settings.groups = 3;
  settings.homes = {0, 1, 2, 2, 1, 2};
  const auto before = make_partitioner(settings, 4, 300);
  const auto after = before->clone();
  after->join(5);
  std::size_t moved = 0;
  for (std::uint64_t key = 0; key < 300; ++key) {
    const Bucket owner = before->owner(key);
    CHECK(settings.homes[owner] == key / 100);
    if (after->owner(key) == owner) continue;
    CHECK(after->owner(key) == 5);
    CHECK(key >= 200);
    ++moved;
  }
  CHECK(moved > 0);
}

}  // namespace
}  // namespace faultline::testing
