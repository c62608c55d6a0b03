// Transactions over keys that are divided in whatever way a scenario says.
#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include <doctest/doctest.h>
#include <fmt/format.h>

#include "tests/sim/run/whole_run.hpp"

namespace faultline::testing {
namespace {

/// Each model that has transactions, with a level that it keeps.
struct Transactional {
  std::string model;
  std::string level;
};
const std::vector<Transactional> transactional{{"atomic_commit", "strict_serializable"},
                                               {"calvin", "strict_serializable"},
                                               {"percolator", "snapshot_isolation"},
                                               {"saga", "read_committed"},
                                               {"spanner", "strict_serializable"}};

/// A service of `model` with `parameters`, on some hosts, and a workload with `keys`.
Scenario read_bank(const std::string& model, const std::string& parameters,
                   const std::string& keys = "{}", int hosts = 12) {
  return read_scenario(
      Document::parse(fmt::format(R"json({{"topology": {{"regions": {{"here": {}}}}},
          "services": {{"bank": {{"model": "{}"{}}}}},
          "workloads": {{"clients": {{"mix": {{"transaction": 1}}, "keys": {}}}}}}})json",
                                  hosts, model, parameters, keys),
                      "x.json"),
      registry(), ".");
}

}  // namespace

// An ocean lies between the regions, and all keys of a transaction are in the one or the other.
TEST_CASE("transactions stay in the region where their keys are at home") {
  const WholeRun world(R"json({"duration": "4s",
      "topology": {"regions": {"eu": 2, "us": 2}, "within": {"latency": "0.25ms"},
                   "links": [{"between": ["eu", "us"], "latency": "40ms"}]},
      "services": {"bank": {"model": "atomic_commit", "partitioner": "geographic", "keys": 1000}},
      "workloads": {
        "europeans": {"from": "eu", "arrivals": {"constant": "100/s"}, "mix": {"transaction": 1},
                      "keys": {"count": 500, "uniform": true}},
        "americans": {"from": "us", "arrivals": {"constant": "100/s"}, "mix": {"transaction": 1},
                      "keys": {"first": 500, "count": 500, "uniform": true}},
        "travellers": {"from": "us", "arrivals": {"constant": "20/s"}, "mix": {"transaction": 1},
                       "keys": {"count": 500, "uniform": true}}}})json");
  const Json result = world.result();
  const auto latency = [&](const char* who) {
    return result["workloads"][who]["phases"]["all"]["latency"]["p50"].get<double>();
  };
  CHECK(latency("europeans") < 10e-3);
  CHECK(latency("americans") < 10e-3);
  CHECK(latency("travellers") > 80e-3);
  CHECK(result["checks"]["strict_serializable"]["verdict"] == "valid");
}

TEST_CASE("transactions keep what they promise, whoever has which keys") {
  std::string services;
  std::string workloads;
  std::string zones;
  for (const auto& [model, level] : transactional) {
    const char* comma = services.empty() ? "" : ", ";
    zones += fmt::format(R"({}"{}": 6)", comma, model);
    services += fmt::format(R"({0}"{1}": {{"model": "{1}", "on": "here/{1}", "keys": 30,
                                          "partitioner": "range", "ranges": 1}})",
                            comma, model);
    workloads += fmt::format(R"({0}"of {1}": {{"target": "{1}", "arrivals": {{"poisson": "100/s"}},
        "mix": {{"transaction": 3, "get": 1}}, "transaction": {{"keys": 3, "writes": 2}},
        "keys": {{"count": 30, "uniform": true}}}})",
                             comma, model);
  }
  const WholeRun world(fmt::format(R"json({{"duration": "5s",
      "topology": {{"regions": {{"here": {{"zones": {{{}}}}}}}}},
      "services": {{{}}}, "workloads": {{{}}}}})json",
                                   zones, services, workloads));
  const Json result = world.result();
  for (const Transactional& one : transactional) {
    CAPTURE(one.model);
    const Json& levels = result["consistency"][one.model]["levels"];
    const auto promised = std::find_if(levels.begin(), levels.end(), [&one](const Json& judged) {
      return judged["level"] == one.level;
    });
    REQUIRE(promised != levels.end());
    CHECK((*promised)["verdict"] == "valid");
    CHECK(result["workloads"]["of " + one.model]["phases"]["all"]["ok"] > 200);
  }
}

TEST_CASE("no transactional store takes parameters of other partitioners than its own") {
  for (const Transactional& one : transactional) {
    CAPTURE(one.model);
    CHECK_NOTHROW(read_bank(one.model, R"(, "partitioner": "consistent", "virtual_nodes": 16)"));
    CHECK_THROWS_WITH_AS(
        read_bank(one.model, R"(, "partitioner": "range", "virtual_nodes": 16)"),
        doctest::Contains("/services/bank/virtual_nodes: has no effect with the range partitioner "
                          "(remove it, or use consistent, bounded, geographic)"),
        BadInput);
    CHECK_THROWS_WITH_AS(
        read_bank(one.model, R"(, "slots": 100)"),
        doctest::Contains("/services/bank/slots: has no effect with the round_robin partitioner"),
        BadInput);
  }
}

TEST_CASE("no transactional store has a larger table than memory is good for") {
  constexpr int hosts = 4002;  // of which spanner has three in a group
  const auto read = [](const std::string& model, const std::string& parameters) {
    return read_bank(model, parameters, "{}", hosts);
  };
  for (const Transactional& one : transactional) {
    CAPTURE(one.model);
    const int shards = one.model == "spanner" ? hosts / 3 : hosts;
    for (const char* ring : {"consistent", "bounded", "geographic"}) {
      CHECK_THROWS_WITH_AS(
          read(one.model,
               fmt::format(R"(, "partitioner": "{}", "keys": 1e6, "virtual_nodes": 10000)", ring)),
          doctest::Contains(fmt::format("/services/bank/virtual_nodes: 10000 points for each of {} "
                                        "shards are too many (use at most 10000000 in total)",
                                        shards)
                                .c_str()),
          BadInput);
    }
    CHECK_THROWS_WITH_AS(
        read(one.model, R"(, "partitioner": "range", "keys": 1e9, "ranges": 10000)"),
        doctest::Contains("/services/bank/ranges: 10000 ranges for each"), BadInput);
    CHECK_NOTHROW(read(one.model, R"(, "partitioner": "consistent", "keys": 1e6)"));
  }
}

TEST_CASE("ranges of transactional stores are cut for as many keys as workloads ask for") {
  constexpr std::uint64_t keys = 96'000;  // of which all ranges have as many
  for (const Transactional& one : transactional) {
    CAPTURE(one.model);
    const Scenario scenario =
        read_bank(one.model, R"(, "partitioner": "range")", R"({"first": 36000, "count": 60000})");
    CHECK(scenario.as_run["services"]["bank"]["keys"] == keys);
    const ServiceSettings& bank = scenario.services.front();
    ServiceView view{bank.name, {}, {}, scenario.topology.regions};
    for (std::uint32_t node = 0; node < bank.hosts.size(); ++node) {
      view.nodes.push_back(static_cast<EndpointId>(node));
      view.regions.push_back(0);
    }
    std::map<EndpointId, std::uint64_t> kept;
    for (Key key = 0; key < keys; ++key) {
      ++kept[bank.model->replica_nodes(bank.parameters.get(), view, key).front()];
    }
    CHECK(kept.size() > 1);
    for (const auto& [owner, number] : kept) CHECK(number == keys / kept.size());

    const Scenario given =
        read_bank(one.model, R"(, "partitioner": "range", "keys": 2000)", R"({"count": 50000})");
    CHECK(given.as_run["services"]["bank"]["keys"] == 2000);
    REQUIRE_FALSE(given.services.front().notes.empty());
    CHECK(given.services.front().notes.front() ==
          "partitioned for 2000 keys, but the workloads use 50000");
  }
}

}  // namespace faultline::testing
