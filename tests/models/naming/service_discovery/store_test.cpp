// Registries with a store behind them, in whole runs: whose keys are there, and who is asked when.
#include <cstdint>

#include <doctest/doctest.h>

#include "models/naming/service_discovery/events.hpp"

#include "tests/sim/run/shares.hpp"

namespace faultline::testing {
namespace {

const ServiceTally& tally(const WholeRun& world, std::size_t service) {
  return world.run().recorder().services()[service].back();
}

// Both shops have an instance of each number, and clients of the store have keys of these numbers.
TEST_CASE("a store keeps the leases of several services, and data besides") {
  const WholeRun world(R"json({
      "seed": 1, "duration": "50s", "settle": "0s",
      "topology": {"regions": {"here": {"hosts": 11}}, "within": {"latency": "100us"}},
      "services": {
        "books": {"model": "microservice", "work": "0s", "on": ["here/0", "here/1", "here/2"]},
        "games": {"model": "microservice", "work": "0s", "on": ["here/3", "here/4", "here/5"]},
        "registry of books": {"model": "service_discovery", "upstream": ["books", "store"],
                              "on": "here/6", "heartbeat": "2s", "lease": "6s", "ttl": "1s"},
        "registry of games": {"model": "service_discovery", "upstream": ["games", "store"],
                              "on": "here/7", "heartbeat": "2s", "lease": "6s", "ttl": "1s"},
        "store": {"model": "raft", "on": ["here/8", "here/9", "here/10"]}},
      "workloads": {
        "readers": {"target": "registry of books", "mix": {"get": 1}, "sessions": 3,
                    "client": "naive", "timeout": "100ms", "start": "10s",
                    "arrivals": {"constant": "30/s"}},
        "players": {"target": "registry of games", "mix": {"get": 1}, "sessions": 3,
                    "client": "naive", "timeout": "100ms", "start": "10s",
                    "arrivals": {"constant": "30/s"}},
        "writers": {"target": "store", "mix": {"put": 1}, "keys": {"uniform": true, "count": 5},
                    "start": "10s", "arrivals": {"constant": "20/s"}}},
      "faults": [{"at": "20s", "for": "20s", "crash": "books/0"},
                 {"at": "20s", "crash": {"target": "games/1", "notice": "4s"}}]})json");
  CHECK(fared(world, 10, 20).share_well() == 1);
  CHECK(fared(world, 20, 22, 0).share_well() < 1);
  CHECK(fared(world, 20, 22, 1).share_well() == 1);  // it had said that it leaves
  CHECK(fared(world, 28, 50).share_well() == 1);
  const ServiceTally& books = tally(world, 2);
  CHECK(books.count(service_discovery::instance_expired) == 1);
  CHECK(books.count(service_discovery::instance_registered) == 1);  // it is back
  CHECK(books.count(service_discovery::instance_left) == 0);
  const ServiceTally& games = tally(world, 3);
  CHECK(games.count(service_discovery::instance_expired) == 0);
  CHECK(games.count(service_discovery::instance_registered) == 0);
  CHECK(games.count(service_discovery::instance_left) == 1);
}

// Nobody leads the store when the first heartbeats come, and the next ones are minutes away.
TEST_CASE("an empty store does not make an empty registry of services that start with it") {
  const WholeRun world(R"json({
      "seed": 1, "duration": "20s", "settle": "0s",
      "topology": {"regions": {"here": {"hosts": 7}}, "within": {"latency": "100us"}},
      "services": {
        "app": {"model": "microservice", "work": "0s", "on": ["here/0", "here/1", "here/2"]},
        "registry": {"model": "service_discovery", "upstream": ["app", "leases"], "on": "here/3",
                     "heartbeat": "10min", "lease": "20min"},
        "leases": {"model": "raft", "on": ["here/4", "here/5", "here/6"]}},
      "workloads": {"clients": {"target": "registry", "mix": {"get": 1}, "sessions": 3,
                                "start": "10s", "arrivals": {"constant": "30/s"}}}})json");
  CHECK(fared(world, 10, 20).share_well() == 1);
  for (const std::uint64_t requests : tally(world, 0).requests) CHECK(requests > 90);
}

// Whoever checks its health would leave it out, so that nobody asked it again.
TEST_CASE("a registry whose store was away is there again with it") {
  const WholeRun world(R"json({
      "seed": 1, "duration": "40s", "settle": "0s",
      "topology": {"regions": {"here": {"hosts": 7}}, "within": {"latency": "100us"}},
      "services": {
        "app": {"model": "microservice", "work": "0s", "on": ["here/0", "here/1"]},
        "leases": {"model": "raft", "on": ["here/2", "here/3", "here/4"]},
        "registry": {"model": "service_discovery", "upstream": ["app", "leases"], "on": "here/5",
                     "heartbeat": "2s", "lease": "60s", "ttl": "1s", "timeout": "100ms"},
        "name": {"model": "dns", "upstream": "registry", "on": "here/6", "ttl": "1s",
                 "negative_ttl": "1s", "fails_open": false, "check_every": "500ms",
                 "check_fall": 1, "check_rise": 1, "client_timeout": "200ms"}},
      "workloads": {"clients": {"target": "name", "mix": {"get": 1}, "sessions": 2,
                                "start": "5s", "arrivals": {"constant": "20/s"}}},
      "faults": [{"at": "15s", "for": "5s", "crash": ["leases/0", "leases/1", "leases/2"]}]})json");
  CHECK(fared(world, 5, 15).share_well() == 1);
  CHECK(fared(world, 17, 20).well == 0);
  CHECK(fared(world, 28, 40).share_well() == 1);
}

}  // namespace
}  // namespace faultline::testing
