// Rows that are asked for by an attribute, of a store that is divided: each is found once, where it
// is now, also while it moves.
#include <set>
#include <string>

#include <doctest/doctest.h>

#include "tests/models/partitioning/sharded/joining.hpp"

namespace faultline::testing {
namespace {

using sharded::Flaw;

/// While it is written and asked for all the time, two keys in three move to a third shard.
Json with_queries(const std::string& front) {
  Json scenario = Document::parse(joining("", front), "scenario.json").root();
  Json& users = scenario["workloads"]["users"];
  users["mix"] = {{"get", 1}, {"put", 1}, {"query", 1}};
  users["query"] = {{"values", 30}};
  return scenario;
}

void check_right(const Json& result) {
  const Json& users = result["workloads"]["users"]["phases"]["all"];
  const Json& queries = users["kinds"]["query"];
  CHECK(queries["ok"] > 1000);
  CHECK(queries["missed_rows"] == 0);
  CHECK(queries["outdated_rows"] == 0);
  CHECK(users["availability"] == 1.0);
  CHECK(result["services"]["store"]["phases"]["all"]["keys_moved"] > 170);
}

}  // namespace

TEST_CASE("rows are found while they move and wait") {
  check_right(run_flawed(with_queries("").dump(), Flaw::none));
}
TEST_CASE("rows are found while they move and are forwarded") {
  const std::string forward = R"(, "during_move": "forward")";
  check_right(run_flawed(with_queries(forward).dump(), Flaw::none));
}
TEST_CASE("rows are found by clients that have the map") {
  Json scenario = with_queries(R"(, "routing": "client", "nodes": 3)");
  scenario["services"]["store"]["on"] = "near/shards";
  check_right(run_flawed(scenario.dump(), Flaw::none));
}

TEST_CASE("a row of several names is found once") {
  const WholeRun world(R"({"duration": "4s", "settle": "1s", "topology": {"regions": {"here": 7}},
      "services": {"store": {"model": "sharded", "upstream": "shard", "salts": 3, "nodes": 1},
                   "shard": {"model": "raft", "copies": 6, "nodes": 1}},
      "workloads": {"users": {"target": "store", "arrivals": {"constant": "500/s"},
                              "mix": {"put": 1, "query": 1}, "query": {"values": 10},
                              "keys": {"count": 50}}}})");
  const Json result = world.result();
  const Json& queries = result["workloads"]["users"]["phases"]["all"]["kinds"]["query"];
  CHECK(queries["ok"] > 900);
  CHECK(queries["missed_rows"] == 0);
  std::size_t rows = 0;
  for (const Operation& operation : world.history().operations) {
    if (operation.kind != OperationKind::query) continue;
    const auto others = world.history().siblings(operation);
    std::set<Value> shown(others.begin(), others.end());
    shown.insert(operation.observed);
    CHECK(shown.size() == others.size() + 1);
    rows += others.size();
  }
  CHECK(rows > 1000);
}

}  // namespace faultline::testing
