// Runs at a fraction of the full size, against the full run and against the utilisation law.
#include <algorithm>
#include <filesystem>
#include <fstream>
#include <functional>
#include <map>
#include <string>

#include <doctest/doctest.h>
#include <fmt/format.h>
#include <unistd.h>

#include "sim/findings/finding.hpp"
#include "sim/scenario/scaling/scale_down.hpp"
#include "sim/summary/read.hpp"

#include "tests/sim/run/whole_run.hpp"
#include "tests/support/close_to.hpp"
#include "tests/support/in_child.hpp"

namespace faultline::testing {
namespace {

using Overrides = std::vector<std::pair<std::string, std::string>>;

/// 100/s for each api node, of 20 ms on 4 cores. The caches hold half of the keys.
constexpr const char* tiers = R"json({
  "duration": "8s", "warmup": "2s", "settle": "1s",
  "topology": {"regions": {"dc": {"zones": {"api": 20, "cache": 20, "db": 60}}}},
  "services": {
    "api": {"model": "microservice", "on": "dc/api", "upstream": "cache",
            "work": "exponential(20ms)"},
    "cache": {"model": "cache", "on": "dc/cache", "upstream": "store",
              "entries": 100, "negative_ttl": "1h"},
    "store": {"model": "sharded", "on": "dc/cache", "upstream": "shard"},
    "shard": {"model": "raft", "on": "dc/db", "copies": 20, "nodes": 3}},
  "workloads": {"users": {"target": "api", "contact": "random", "arrivals": {"poisson": "2000/s"},
                          "keys": {"count": 4000}, "mix": {"get": 9, "put": 1}}}})json";

/// One node of 4 cores, at 1 ms a request, can take 4,000 of the 10,000 requests a second.
constexpr const char* funnel = R"json({
  "scale": 0.01, "duration": "20s", "settle": "1s",
  "topology": {"regions": {"dc": {"zones": {"api": 200, "auth": 1}}}},
  "services": {
    "api": {"model": "microservice", "on": "dc/api", "upstream": "auth", "work": "40ms"},
    "auth": {"model": "microservice", "on": "dc/auth", "work": "1ms"}},
  "workloads": {"users": {"target": "api", "contact": "round_robin",
                          "arrivals": {"constant": "10000/s"}}},
  "expect": [{"metric": "goodput", "of": "users", "above": "9000/s"}]})json";

Document document_of(const char* text, const Overrides& overrides) {
  Document document = Document::parse(text, "scenario.json");
  for (const auto& [pointer, value] : overrides) document.set(pointer, value);
  return document;
}

Scenario scenario_of(const char* text, const Overrides& overrides) {
  return read_scenario(document_of(text, overrides), registry(), ".");
}

Json result_of(const char* text, const Overrides& overrides = {}) {
  const std::function<std::string()> run = [&] {
    return WholeRun(document_of(text, overrides)).result().dump();
  };
  return Json::parse(in_child(run));
}

/// The only problem.
std::string refusal_of(const char* text, const Overrides& overrides) {
  try {
    scenario_of(text, overrides);
  } catch (const BadInput& error) {
    REQUIRE(error.problems().size() == 1);
    return error.problems().front().text();
  }
  return "accepted";
}

std::string caveats_of(const Scenario& scenario) {
  return extrapolation_of(scenario)["caveats"].dump();
}

double at(const Json& result, const std::string& pointer) {
  return result.at(Json::json_pointer(pointer)).get<double>();
}

double mean_api_cpu(const Json& result) {
  const std::size_t hosts = result["services"]["api"]["nodes"].size();
  double sum = 0;
  for (std::size_t i = 0; i < hosts; ++i) {
    sum += at(result["hosts"][fmt::format("dc/api/{}", i)], "/phases/all/cpu_utilisation");
  }
  return sum / static_cast<double>(hosts);
}

#define CHECK_SAYS(text, part) CHECK(std::string(text).c_str() == doctest::Contains(part))

TEST_CASE("few keys on many shards are an imbalance that fewer shards hide") {
  // 10 keys a shard: 1 + sqrt(2 ln 20 / 10) = 1.77.
  const Overrides few{{"/scale", "0.05"}, {"/workloads/users/keys/count", "200"}};
  CHECK_SAYS(caveats_of(scenario_of(tiers, few)), "the busiest takes about 1.8 times the mean");
}

TEST_CASE("a tenth of the system measures what the whole does") {
  // Both runs measure 12,000 requests, and each bound is four standard errors. Of one run these
  // are 0.9 % for a Poisson count, 1.3 % for the sum of exponential work, 0.0048 for a hit ratio
  // of 1/2, and 1.4 % for the mean latency if queueing raises it by half. Of a difference: x 1.41.
  const Json full = result_of(tiers);
  const Json small = result_of(tiers, {{"/scale", "0.1"}, {"/duration", "62s"}});
  CHECK_FALSE(full.contains("extrapolation"));
  CHECK(small["extrapolation"]["text"] ==
        "Extrapolated from a run at 1/10 size: 2 of 20 api nodes, 2 of 20 cache nodes, 2 of 20 "
        "store nodes, 2 of 20 shards of shard.");
  CHECK(small["extrapolation"]["caveats"].empty());
  CHECK(small["hosts"].size() <= 10);
  for (const Json& result : {full, small}) {
    CHECK(at(result, "/workloads/users/phases/all/goodput") == close_to(2000, 0.037));
    CHECK(mean_api_cpu(result) == close_to(0.5, 0.052));
    CHECK(at(result, "/services/cache/phases/all/hit_ratio") == close_to(0.5, 0.04));
    // Half of the reads, and the writes.
    CHECK(at(result, "/services/shard/phases/all/request_rate") == close_to(1100, 0.05));
  }
  const std::string mean = "/workloads/users/phases/all/latency/mean";
  CHECK(at(small, mean) == close_to(at(full, mean), 0.08));
  CHECK(at(small, "/workloads/users/phases/all/operations") == close_to(120'000, 0.037));
  CHECK(at(small, "/services/cache/phases/all/hits") == close_to(54'000, 0.055));
  CHECK(at(small, "/services/api/phases/all/request_rate_max") == close_to(100, 0.06));
}

TEST_CASE("a service that cannot shrink is named if it would be overloaded") {
  const Json result = result_of(funnel);
  CHECK(at(result, "/services/api/phases/all/cpu_utilisation") == close_to(0.5, 0.01));
  CHECK(at(result, "/services/auth/phases/all/cpu_utilisation") == close_to(2.5, 0.01));
  CHECK(at(result, "/services/auth/phases/all/request_rate_max") == close_to(10'000, 0.01));
  CHECK(result["extrapolation"]["overloaded"]["all"] == "auth");
  const Json found = findings::findings_of_run(summary::read_summary(result)).front().fields;
  CHECK(found["overloaded_at_full_size"] == true);
  CHECK(found["resource"]["of"] == "auth");
  CHECK(at(found, "/resource/utilisation") == close_to(2.5, 0.002));
  CHECK(at(found, "/resource/saturates_at") == close_to(4'000, 0.0125));
  CHECK_SAYS(result["extrapolation"]["caveats"].dump(), "its latency is optimistic");
  CHECK(result["expectations"][0]["met"] == false);

  const Json relieved = result_of(funnel, {{"/services/auth/work", "0.2ms"}});
  CHECK(relieved["extrapolation"]["overloaded"].empty());
  CHECK(relieved["expectations"][0]["met"] == true);
}

TEST_CASE("time series have full-size rates, and the scale") {
  const Analysis analysis = WholeRun(funnel).analysis();
  std::map<std::string, double> at_10s;
  for (const SeriesRow& row : analysis.series) {
    if (seconds(row.at) == 10) at_10s[row.name + " " + std::string(row.metric)] = row.value;
  }
  CHECK(at_10s["users goodput"] == close_to(10'000));
  CHECK(at_10s["auth request_rate"] == close_to(10'000, 0.06));  // 20 +- 1 in an interval
  CHECK(at_10s["auth cpu_utilisation"] == 1);
  CHECK(analysis.series.front().metric == "scale");
  CHECK(analysis.series.front().value == 0.01);
}

TEST_CASE("group commit is no bottleneck, and one election stays one") {
  // 10,000 syncs of 0.5 ms would keep five disks busy.
  const Json result =
      result_of(funnel, {{"/topology/regions/dc/zones/auth", "3"},
                         {"/services/auth", R"({"model": "raft", "on": "dc/auth"})"},
                         {"/workloads/users/arrivals", R"({"poisson": "10000/s"})"},
                         {"/workloads/users/mix", R"({"put": 1})"}});
  CHECK(result["extrapolation"]["overloaded"].empty());
  CHECK(at(result, "/services/auth/phases/all/disk_utilisation") == close_to(1));
  CHECK(at(result, "/services/auth/phases/all/leader_changes") == 1);
}

TEST_CASE("a link between regions is extrapolated") {
  // 10,000 values of 1 kB a second, and headers, into 5 MB/s.
  const Json result = result_of(
      funnel, {{"/topology/regions/far", "0"},
               {"/topology/links",
                R"([{"between": ["far", "dc"], "latency": "10ms", "bandwidth": "5MBps"}])"},
               {"/services/auth/work", "0.1ms"},
               {"/workloads/users/from", "far"},
               {"/workloads/users/mix", R"({"put": 1})"}});
  CHECK(result["extrapolation"]["overloaded"]["all"] == "far > dc");
  CHECK(at(result, "/bottlenecks/all/0/utilisation") > 2);
  CHECK(at(result, "/bottlenecks/all/0/utilisation") < 2.5);
}

TEST_CASE("nodes are rounded up, zone by zone, and not below the replicas") {
  const Scenario rounded = scenario_of(funnel, {{"/services/api/nodes", "150"}});
  CHECK(rounded.services[0].hosts.size() == 2);
  CHECK(load_factors(rounded)[0] == close_to(4.0 / 3));
  CHECK_SAYS(caveats_of(rounded), "api: keeps 2 of 150 nodes, so a node has 1.33 times");

  const Overrides ring{
      {"/topology/regions/dc/zones", R"({"api": 200, "a": 100, "b": 100})"},
      {"/services/auth", R"({"model": "quorum", "on": ["dc/a", "dc/b"], "replicas": 3})"}};
  const Scenario scenario = scenario_of(funnel, ring);
  std::string hosts;
  for (const HostId host : scenario.services[1].hosts) {
    hosts += scenario.topology.hosts[index_of(host)].name + " ";
  }
  CHECK(hosts == "dc/a/0 dc/b/0 dc/a/1 ");
}

TEST_CASE("shards stay where every request goes to all of them") {
  const Scenario scenario = scenario_of(tiers, {{"/scale", "0.1"},
                                                {"/workloads/users/target", "store"},
                                                {"/workloads/users/mix", R"({"scan": 1})"}});
  CHECK(scenario.services[3].copies == 20);
  CHECK_SAYS(caveats_of(scenario), "fan-out");
}

TEST_CASE("a log shrinks with its partitions and workers, or none of them does") {
  constexpr const char* pipeline = R"json({"scale": 0.1, "topology": {"regions": {"dc": 60}},
    "services": {"log": {"model": "log", "nodes": 30, "partitions": 60},
                 "work": {"model": "worker", "upstream": "log"}},
    "workloads": {"events": {"target": "log", "produce": {}}}})json";
  const Scenario divided = scenario_of(pipeline, {});
  CHECK(load_factors(divided) == std::vector<double>{1, 1});
  const ServiceSettings& log = divided.services[0];
  CHECK(std::get<std::string>(log.model->parameters().read(log.parameters.get(), "topics")) ==
        "events: 6");
  CHECK(load_factors(scenario_of(pipeline, {{"/services/log/partitions", "12"}})) ==
        std::vector<double>{10, 10});
}

TEST_CASE("every kind of arrivals shrinks") {
  const auto scaled = [](const std::string& arrivals) {
    return scenario_of(funnel, {{"/workloads/users/arrivals", arrivals},
                                {"/workloads/users/sessions", "5000"}})
        .workloads[0];
  };
  const auto bursts = scaled(R"({"bursts": {"rate": "100/s", "burst_rate": "900/s"}})");
  CHECK(std::get<BurstArrivals>(bursts.arrivals).rate == close_to(1));
  CHECK(std::get<BurstArrivals>(bursts.arrivals).burst_rate == close_to(9));
  const auto diurnal = scaled(R"({"diurnal": {"low": "100/s", "high": "900/s"}})");
  CHECK(std::get<DiurnalArrivals>(diurnal.arrivals).low == close_to(1));
  CHECK(std::get<DiurnalArrivals>(diurnal.arrivals).high == close_to(9));
  CHECK(scaled(R"({"closed": {}})").sessions == 50);

  // Three requests for each of 1,000 keys: ten keys stay, with all of theirs.
  const auto file = std::filesystem::temp_directory_path() / fmt::format("scale-{}.csv", getpid());
  std::ofstream out(file);
  out << "time,key\n";
  for (int i = 0; i < 3000; ++i) out << fmt::format("{}ms,{}\n", i, i % 1000);
  out.close();
  const auto trace = scaled(Json{{"trace", file.string()}}.dump());
  std::filesystem::remove(file);
  std::map<Key, int> requests;
  for (const auto& entry : std::get<TraceArrivals>(trace.arrivals).entries) ++requests[entry.key];
  CHECK(requests.size() == 10);
  for (Key key = 0; key < 10; ++key) CHECK(requests[key] == 3);
}

TEST_CASE("the hottest key's rate is that of the full size") {
  // 10,000/s over the harmonic numbers of a million, 14.39; 100/s over that of 10,000, 9.79.
  const Scenario scenario =
      scenario_of(funnel, {{"/workloads/users/keys", R"({"zipfian": 1, "count": 1000000})"}});
  CHECK_SAYS(caveats_of(scenario), "the hottest takes 695 requests/s at full size");
  CHECK_SAYS(caveats_of(scenario), "and 10 requests/s in the run");
}

TEST_CASE("faults on single nodes are marked, or refused if the node is gone") {
  const auto crash = [](const char* target) {
    return Overrides{{"/faults", fmt::format(R"([{{"at": "1s", "crash": "{}"}}])", target)}};
  };
  for (const char* one : {"api/1", "api/random", "dc/api/0"}) {
    CHECK_SAYS(caveats_of(scenario_of(funnel, crash(one))),
               "hits 1 of 2 api nodes in the run, but 1 of 200 at full size");
  }
  CHECK(caveats_of(scenario_of(funnel, crash("dc/api"))).find("hits") == std::string::npos);
  CHECK_SAYS(refusal_of(funnel, crash("api/57")),
             R"(/faults/0/crash: at scale 0.01: unknown node "api/57" (api has api/0 to api/1))");
}

TEST_CASE("scales without an answer are refused") {
  for (const char* bad : {"0", "1.5", "-1", "small"}) {
    CHECK_SAYS(refusal_of(funnel, {{"/scale", bad}}), "/scale: ");
  }
  CHECK_SAYS(refusal_of(funnel, {{"/workloads/users/arrivals", R"({"closed": {}})"},
                                 {"/workloads/users/sessions", "40"}}),
             "the next scale that works is 0.025");
}

TEST_CASE("the scenario as run has the full size, and gives the same run again") {
  const Scenario scenario = scenario_of(tiers, {{"/scale", "10%"}});
  CHECK(scenario.as_run["services"]["shard"]["copies"] == 20);
  const Scenario again = scenario_of(scenario.as_run.dump().c_str(), {});
  CHECK(extrapolation_of(again) == extrapolation_of(scenario));
  CHECK_FALSE(scenario_of(tiers, {}).as_run.contains("scale"));
  CHECK(scenario_of(tiers, {{"/scale", "1"}}).scaled == nullptr);
}

}  // namespace
}  // namespace faultline::testing
