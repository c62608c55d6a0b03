// What becomes of data that has moved: all of it has, and what is said of it afterwards is true.
#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "models/partitioning/sharded/sharded.hpp"

#include "tests/sim/run/whole_run.hpp"
#include "tests/support/close_to.hpp"

namespace faultline::testing {
namespace {

using namespace std::chrono_literals;

/// Three shards of `shard`, two routers, and a map that has to elect a leader first.
std::string three_shards(const std::string& shard, const std::string& front,
                         const std::string& rest) {
  return R"({"duration": "12s", "settle": "3s",
      "topology": {"regions": {"here": 12}, "within": {"latency": "0.2ms"}},
      "services": {
        "store": {"model": "sharded", "upstream": ["shard", "map"], "nodes": 2, "pieces": 4, )" +
         front + R"(},
        "shard": {"copies": 3, )" +
         shard + R"(},
        "map": {"model": "raft", "nodes": 3}}, )" +
         rest + "}";
}

const std::string single = R"("model": "leader_follower", "failover": "none", "nodes": 1)";

Json users_of(const WholeRun& world) {
  return world.result()["workloads"]["users"]["phases"]["all"];
}

/// What all reads of a key saw between two instants.
std::map<Key, std::set<Value>> seen(const History& history, Time from, Time to) {
  std::map<Key, std::set<Value>> values;
  for (const Operation& read : history.operations) {
    if (!read.reads() || read.outcome != Outcome::ok || read.observed == nil) continue;
    if (read.invoked < from || read.completed > to) continue;
    values[read.key].insert(read.observed);
    for (const Value value : history.siblings(read)) values[read.key].insert(value);
  }
  return values;
}

}  // namespace

TEST_CASE("who leaves gives away new keys, too") {
  const WholeRun world(three_shards(single, R"("keys": 60, "leaves_at": "5s")", R"(
      "workloads": {"users": {"target": "store", "arrivals": {"constant": "300/s"}, "start": "1s",
                              "mix": {"get": 4, "insert": 1},
                              "keys": {"count": 60, "uniform": true}}},
      "faults": [{"at": "8s", "crash": "shard.2/0"}])"));
  const Json result = world.result();
  const Json& users = result["workloads"]["users"]["phases"]["all"];
  CHECK(users["availability"] == 1.0);
  CHECK(result["checks"]["linearizable"]["verdict"] == "valid");
}

TEST_CASE("what a key had before it moved does not hide that its new shard has lost it") {
  const WholeRun world(three_shards(single, R"("keys": 100, "joins_at": "5s")", R"(
      "workloads": {"users": {"target": "store", "arrivals": {"constant": "100/s"}, "start": "1s",
                              "stop": "3s", "mix": {"put": 1}, "keys": {"count": 100}}},
      "faults": [{"at": "9s", "for": "1s", "crash": {"target": "shard.2/0", "disk": "lost"}}])"));
  const ServiceSettings& front = world.run().scenario().services[0];
  const auto& course = *static_cast<const sharded::Parameters*>(front.parameters.get())->course;
  const auto& operations = world.history().operations;
  const auto gone = std::count_if(operations.begin(), operations.end(), [&](const Operation& put) {
    return course.place_of(put.key, course.last()).shard == 2;
  });
  REQUIRE(gone > 10);
  CHECK(users_of(world)["rolled_back_writes"] == gone);
}

TEST_CASE("versions that nobody could choose between move together, and take nothing old along") {
  const WholeRun world(three_shards(R"("model": "quorum", "nodes": 3, "versions": "vector_clocks")",
                                    R"("keys": 30, "joins_at": "4s", "leaves_at": "7s")", R"(
      "workloads": {
        "writers": {"target": "store", "arrivals": {"constant": "50/s"}, "start": "1s",
                    "stop": "2s", "mix": {"put": 1}, "keys": {"count": 30, "uniform": true},
                    "read_before_write": false},
        "menders": {"target": "store", "arrivals": {"constant": "200/s"}, "start": "5.5s",
                    "stop": "6s", "mix": {"read_modify_write": 1},
                    "keys": {"count": 10, "uniform": true}},
        "users": {"target": "store", "arrivals": {"constant": "300/s"}, "start": "2.5s",
                  "mix": {"get": 1}, "keys": {"count": 30, "uniform": true}}})"));
  const auto before = seen(world.history(), Time{2500ms}, Time{4s});
  const auto joined = seen(world.history(), Time{5s}, Time{5500ms});
  const auto mended = seen(world.history(), Time{6200ms}, Time{7s});
  const auto after = seen(world.history(), Time{8s}, Time{12s});
  CHECK(std::any_of(before.begin(), before.end(),
                    [](const auto& key) { return key.second.size() > 1; }));
  for (const auto& [key, values] : joined) CHECK(values == before.at(key));
  for (const auto& [key, values] : mended) CHECK(values == after.at(key));
}

TEST_CASE("to learn where there is something to move costs no more than to say so") {
  const WholeRun world(three_shards(single, R"("keys": 200, "joins_at": "5s")", R"(
      "workloads": {"users": {"target": "store", "arrivals": {"constant": "300/s"}, "start": "1s",
                              "stop": "4s", "mix": {"put": 1}, "value_size": "10kB",
                              "keys": {"count": 200, "uniform": true}}})"));
  const Json result = world.result();
  const double moved = result["services"]["store"]["phases"]["all"]["keys_moved"];
  REQUIRE(moved > 30);
  // Each is read once; all else that shards say are acknowledgements.
  CHECK(result["services"]["shard"]["phases"]["all"]["bytes"] < moved * 10.5e3 + 100e3);
}

// Everybody scans all that there is, before a third of it moves and after.
TEST_CASE("a scan counts what has moved once") {
  const Json result = WholeRun(three_shards(single, R"("keys": 200, "joins_at": "5s")", R"(
      "workloads": {
        "writers": {"target": "store", "arrivals": {"constant": "1500/s"}, "start": "1s",
                    "stop": "2.9s", "mix": {"put": 1}, "keys": {"count": 200, "uniform": true}},
        "users": {"target": "store", "arrivals": {"constant": "100/s"}, "start": "3s",
                  "mix": {"scan": 1}, "scan_length": 200, "keys": {"count": 1}}},
      "faults": [{"label": "first hiccup", "at": "3s", "for": "1ms", "crash": "map/2"},
                 {"label": "second hiccup", "at": "4.9s", "for": "1ms", "crash": "map/2"},
                 {"label": "third hiccup", "at": "9s", "for": "1ms", "crash": "map/2"}])"))
                          .result();
  const Json& store = result["services"]["store"]["phases"];
  CHECK(store["all"]["keys_moved"] > 50);
  const double before = store["after first hiccup"]["bytes_per_operation"];
  const double after = store["after third hiccup"]["bytes_per_operation"];
  CHECK(before > 200e3);  // of a kilobyte each, once at least
  CHECK(after == close_to(before, 0.02));
}

TEST_CASE("whoever asks before the map has been read waits for it") {
  const WholeRun world(three_shards(single, R"("keys": 100, "joins_at": "5s")", R"(
      "workloads": {"users": {"target": "store", "arrivals": {"constant": "300/s"},
                              "keys": {"count": 100}}})"));
  CHECK(users_of(world)["availability"] == 1.0);
}

}  // namespace faultline::testing
