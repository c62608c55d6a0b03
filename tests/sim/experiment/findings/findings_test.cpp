// Findings of runs whose answers can be worked out by hand.
#include "sim/experiment/findings/findings.hpp"

#include <string>

#include <doctest/doctest.h>
#include <fmt/format.h>

#include "sim/experiment/findings/result_view.hpp"
#include "sim/summary/wording.hpp"

#include "tests/sim/run/whole_run.hpp"

namespace faultline::testing {
namespace {

std::string lines_of(const std::vector<Finding>& findings) {
  std::string text;
  for (const Finding& finding : findings) text += finding.chart + ": " + finding.text() + "\n";
  return text;
}

/// One single-core server, 1 ms from its clients, that works 1 ms on each request.
std::string findings_of_server(const std::string& rate, const std::string& faults = "") {
  return lines_of(findings_of_run(WholeRun(fmt::format(R"({{"duration": "20s",
      "topology": {{"regions": {{"here": 1}}, "host": {{"cores": 1}},
                   "within": {{"latency": "1ms"}}}},
      "services": {{"app": {{"model": "microservice", "work": "1ms"}}}},
      "workloads": {{"users": {{"target": "app", "arrivals": {{"constant": "{}"}}}}}},
      "faults": [{}]}})",
                                                       rate, faults))
                                      .result()));
}

TEST_CASE("findings: latency, and the load at which a half-busy server saturates") {
  CHECK(findings_of_server("500/s") ==
        "latency: Latency is 3.00 ms at the median and 3.00 ms at p99.\n"
        "load: Nothing is saturated at 500 requests/s; app (CPU 50 %) would become the bottleneck "
        "at about 1,000/s.\n");
}

TEST_CASE("findings: an overloaded server is the bottleneck, and requests wait in its queue") {
  const std::string text = findings_of_server("1010/s");
  CHECK(text.starts_with("load: The bottleneck is app: CPU 100 %.\n"));
  CHECK(text.find("queueing for app.") != std::string::npos);
}

TEST_CASE("findings: a waiting room is the bottleneck, and the bill names its largest item") {
  // Twice the limit arrives. The hosts cost 0.096 and 0.384 an hour, and traffic nothing.
  const std::string text = lines_of(findings_of_run(WholeRun(R"({"duration": "10s",
      "prices": {"internet": 0, "between_zones_per_gb": 0},
      "services": {
        "room": {"model": "rate_limiter", "instance_type": "m6i.large", "nodes": 1, "each": "all",
                 "algorithm": "leaky_bucket_queue", "limit": 100, "burst": 2000, "upstream": "app"},
        "app": {"model": "microservice", "instance_type": "m6i.2xlarge", "nodes": 1}},
      "workloads": {"users": {"target": "room", "timeout": "30s",
                              "arrivals": {"constant": "200/s"}}}})")
                                                        .result()));
  CHECK(text.find("load: The bottleneck is room: rate limit") != std::string::npos);
  CHECK(text.find("cost: It costs 350 USD a month, 80 % of it for the hosts of app.\n") !=
        std::string::npos);
}

TEST_CASE("findings: an outage is as long as the crash that caused it") {
  CHECK(
      findings_of_server("100/s", R"({"at": "5s", "for": "12s", "crash": "app/0"})")
          .starts_with("availability: The crash of app/0 caused an outage that lasted 12.0 s.\n"));
}

TEST_CASE("findings: a fault that fails nothing is reported with its effect on latency") {
  const std::string text = findings_of_server("10/s", R"({"label": "slow", "at": "5s", "for": "5s",
                  "slow": {"target": "here/0", "factor": 0.1}})");
  CHECK(text.starts_with(
      "latency: During the slowdown of here/0 (app), 100 % of requests took about 12.0 "
      "ms instead of 3.00 ms from 5 s to 9.9 s."));
  CHECK(text.find("on the CPU of app. No request failed.") != std::string::npos);
}

TEST_CASE("findings: a store that nobody reads is not called linearizable") {
  const Json result = WholeRun(R"({"duration": "2s", "topology": {"regions": {"here": 3}},
      "services": {"store": {"model": "quorum"}},
      "workloads": {"writers": {"target": "store", "mix": {"put": 1}}}})")
                          .result();
  REQUIRE(result["checks"]["linearizable"]["verdict"] == "valid");
  CHECK(lines_of(findings_of_run(result)).find("linearizable") == std::string::npos);
  CHECK(result["measured"]["store"]["else"].is_null());
}

std::string findings_of_etcd(const std::string& fault) {
  return lines_of(findings_of_run(WholeRun(fmt::format(R"({{"duration": "12s",
      "topology": {{"regions": {{"eu": {{"zones": {{"a": 1, "b": 1, "c": 1}}}}}}}},
      "services": {{"etcd": {{"preset": "etcd"}}}},
      "workloads": {{"app": {{"target": "etcd", "arrivals": {{"poisson": "100/s"}}}}}},
      "faults": [{{"at": "5s", "for": "5s", {}}}]}})",
                                                       fault))
                                      .result()));
}

TEST_CASE("findings: a failover names the new leader, and says that nothing was lost") {
  const std::string text = findings_of_etcd(R"("crash": "etcd/leader")");
  CHECK(text.find(" was elected leader ") != std::string::npos);
  CHECK(text.find("No acknowledged write was lost.") != std::string::npos);
}

TEST_CASE("findings: clients that a partition isolates with their zone are pointed out") {
  CHECK(findings_of_etcd(R"("partition": [["eu/a"], ["rest"]])").find("on the minority side") !=
        std::string::npos);
}

TEST_CASE("findings: an outage names the widest group of operations that it hit") {
  const auto outage = worst_outage(Json::parse(R"({"phases": {}, "outages": [
      {"kind": "put", "region": "a", "longest": 10.4}, {"kind": null, "region": "a", "longest": 10},
      {"kind": null, "region": "b", "longest": 9.9}, {"kind": null, "region": "c", "longest": 2},
      {"kind": null, "region": null, "longest": 30, "longest_from": 0, "ongoing": false}]})"));
  const WorstOutage found = outage.value_or(WorstOutage{});
  CHECK(found.length == 10);
  CHECK(found.kind.empty());
  CHECK(found.regions == std::vector<std::string>{"a", "b"});
}

TEST_CASE("findings: a failover counts even if the first election took longer") {
  const auto outage = worst_outage(Json::parse(R"({
      "phases": {"before": {"outage": {"longest": 3}}, "during crash": {"outage": {"longest": 2}}},
      "outages": [{"kind": null, "region": null, "longest": 3, "longest_from": 0,
                   "ongoing": false}]})"));
  CHECK(outage.value_or(WorstOutage{}).length == 2);
  CHECK(outage.value_or(WorstOutage{}).phase == "during crash");
}

ComparedRun run_with(const std::string& name, double p50, const std::string& service) {
  return {name,
          Json::parse(fmt::format(
              R"({{"workloads": {{"w": {{"phases":
              {{"all": {{"availability": 1, "latency": {{"p50": {}}}}}}}}}}}}})",
              p50)),
          Json::parse(fmt::format(R"({{"name": "{}", "services": {{"s": {}}}}})", name, service))};
}

TEST_CASE("comparison: runs are grouped where they are furthest apart") {
  CHECK(lines_of(findings_of_comparison({run_with("a", 0.1, "{}"), run_with("b", 0.001, "{}"),
                                         run_with("c", 0.13, "{}"), run_with("d", 0.002, "{}")})) ==
        "latency: Median latency: 1.00 ms to 2.00 ms for b and d; 100 ms to 130 ms for a and c.\n");
  CHECK(lines_of(findings_of_comparison({run_with("a", 0.1, "{}"), run_with("b", 0.105, "{}")}))
            .starts_with("latency: No clear difference"));
}

TEST_CASE("comparison: settings that differ, without the parameters of only one model") {
  const auto settings = differing_settings(
      {run_with("a", 1, R"({"model": "quorum", "timeout": "1s", "read_quorum": 2, "work": "0s"})"),
       run_with("b", 1, R"({"model": "raft", "timeout": "2s", "lease": "1s", "work": "0s"})")});
  REQUIRE(settings.size() == 2);
  CHECK(settings[0].setting == "services.s.model");
  CHECK(settings[1].setting == "services.s.timeout");
  CHECK(settings[1].values == std::vector<std::string>{"1s", "2s"});
}

TEST_CASE("wording: numbers and lists") {
  CHECK(wording::rounded(160432, 2) == "160,000");
  CHECK(wording::rounded(999.7) == "1,000");
  CHECK(wording::rounded(99.96) == "100");
  CHECK(wording::rounded(0.254, 2) == "0.25");
  CHECK(wording::counted(1234567, "write") == "1,234,567 writes");
  CHECK(wording::duration(0.9999) == "1.00 s");
  CHECK(wording::listed({"a", "b", "c", "d", "e", "f"}) == "a, b, c and 3 more");
  CHECK(wording::fault_name("crash db/0 2 3") == "the crash of db/0");
  CHECK(wording::fault_name("crash of the year") == "the fault \"crash of the year\"");
}

}  // namespace
}  // namespace faultline::testing
