// What the default client does about nodes that fail, against values worked out by hand. Clients
// ask every 10 ms from zone a; a round trip takes 0.5 ms within a zone and 2 ms between zones.
#include <algorithm>
#include <chrono>
#include <string>

#include <doctest/doctest.h>
#include <fmt/format.h>

#include "tests/sim/run/whole_run.hpp"
#include "tests/support/close_to.hpp"

namespace faultline::testing {
namespace {

using namespace std::chrono_literals;

std::string three_zones(const std::string& services, const std::string& workload,
                        const std::string& faults, const char* from = "dc/a") {
  return fmt::format(R"({{"duration": "20s", "warmup": "2s", "settle": "2s",
      "topology": {{"regions": {{"dc": {{"zones": {{"a": 1, "b": 1, "c": 1, "front": 1}}}}}},
                   "within": {{"latency": "0.25ms"}}, "between_zones": {{"latency": "1ms"}}}},
      "services": {{{}}},
      "workloads": {{"w": {{"from": "{}", "arrivals": {{"constant": "100/s"}}, {}}}}},
      "faults": [{}]}})",
                     services, from, workload, faults);
}

const char* const servers =
    R"("s": {"model": "microservice", "work": "0s", "on": ["dc/a", "dc/b", "dc/c"]})";
const char* const reads = R"("target": "s", "mix": {"get": 1})";

template <class Which>
auto count(const WholeRun& run, Which which) {
  return std::count_if(run.history().operations.begin(), run.history().operations.end(), which);
}
auto unanswered(const WholeRun& run) {
  return count(run, [](const Operation& each) { return each.outcome != Outcome::ok; });
}
double median(const WholeRun& run, const char* phase) {
  return run.result()["workloads"]["w"]["phases"][phase]["latency"]["p50"];
}

TEST_CASE("a process crash costs one request a refused connection, and none its answer") {
  const WholeRun run(three_zones(
      servers, reads, R"({"at": "5005ms", "for": "5s", "crash": "s/0", "label": "crash"})"));
  CHECK(unanswered(run) == 0);
  CHECK(count(run, [](const Operation& each) { return each.attempts > 1; }) == 1);
  CHECK(median(run, "during crash") == close_to(0.002, 0.01));
  CHECK(median(run, "after crash") == close_to(0.0005, 0.01));
}

TEST_CASE("a node is found back within a second, however long the timeout is") {
  const WholeRun run(three_zones(servers, reads + std::string(R"(, "timeout": "30s")"),
                                 R"({"at": "5005ms", "for": "2s", "crash": "s/0"})"));
  CHECK(count(run, [](const Operation& each) {
          return each.intended > Time{8100ms} && each.latency() > 1ms;
        }) == 0);
}

TEST_CASE("a process crash costs no answer over connections either") {
  const WholeRun run(three_zones(servers,
                                 reads + std::string(R"(, "connection": {"protocol": "http/2"})"),
                                 R"({"at": "5005ms", "crash": "s/0"})"));
  CHECK(unanswered(run) == 0);
}

TEST_CASE("a host crash costs the requests of one timeout") {
  const WholeRun run(three_zones(servers, reads, R"({"at": "5005ms", "crash": "dc/a/0"})"));
  const auto lost = unanswered(run);  // 500 ms at 100 a second; the last is sent as the first ends
  CHECK((lost == 50 || lost == 51));
}

TEST_CASE("the naive client waits for the dead node for ever") {
  const WholeRun run(three_zones(servers, reads + std::string(R"(, "client": "naive")"),
                                 R"({"at": "5005ms", "crash": "s/0"})"));
  CHECK(count(run, [](const Operation& each) { return each.error == Error::timeout; }) == 1499);
}

TEST_CASE("where every process is dead, a write has certainly failed") {
  const WholeRun run(three_zones(servers, R"("target": "s", "mix": {"put": 1})",
                                 R"({"at": "5005ms", "crash": "s/0"}, {"at": "5005ms",
                                     "crash": "s/1"}, {"at": "5005ms", "crash": "s/2"})"));
  CHECK(count(run, [](const Operation& each) {
          return each.outcome == Outcome::failed && each.error == Error::connection_refused;
        }) == 1499);
  CHECK(run.result()["workloads"]["w"]["phases"]["all"]["throughput"].get<double>() ==
        close_to(301 / 18.0));
}

TEST_CASE("a write that the dying process had is not sent again: its outcome is unknown") {
  const WholeRun run(three_zones(
      R"("s": {"model": "microservice", "work": "8ms", "on": ["dc/a", "dc/b", "dc/c"]})",
      R"("target": "s", "mix": {"put": 1})", R"({"at": "5005ms", "crash": "s/0"})"));
  CHECK(unanswered(run) == 1);
  CHECK(count(run, [](const Operation& each) {
          return each.outcome == Outcome::unknown && each.error == Error::connection_reset;
        }) == 1);
}

TEST_CASE("the load of a dead server is spread evenly over the others") {
  const WholeRun run(three_zones(servers, reads + std::string(R"(, "contact": "round_robin")"),
                                 R"({"at": "5s", "crash": "s/0", "label": "crash"})"));
  // Half each is 1.5 times the mean of three. The next in turn would have twice the mean.
  const Json during = run.result()["services"]["s"]["phases"]["during crash"];
  CHECK(during["imbalance"].get<double>() == close_to(1.5, 0.01));
}

TEST_CASE("a load balancer without health checks leaves out a dead server") {
  const WholeRun run(
      three_zones(servers + std::string(R"(, "lb": {"model": "load_balancer", "upstream": "s",
                                        "on": "dc/front"})"),
                  R"("target": "lb", "mix": {"put": 1})", R"({"at": "5005ms", "crash": "s/1"})"));
  CHECK(unanswered(run) == 0);
}

const char* const led_from_c = R"("s": {"model": "raft", "first_candidate": 2,
    "durability": "memory", "on": ["dc/a", "dc/b", "dc/c"]})";

TEST_CASE("writes go straight to the leader: a round trip there, and one to a follower") {
  const WholeRun run(three_zones(led_from_c, R"("target": "s", "mix": {"put": 1})", ""));
  CHECK(median(run, "all") == close_to(0.004, 0.02));
}

TEST_CASE("serializable reads return to a follower that has restarted") {
  const WholeRun run(three_zones(
      R"("s": {"model": "raft", "first_candidate": 2, "reads": "serializable",
               "on": ["dc/a", "dc/b", "dc/c"]})",
      R"("target": "s", "mix": {"get": 1, "put": 1})",
      R"({"at": "5s", "for": "2010ms", "crash": "s/0", "label": "crash"})"));
  const Json after = run.result()["workloads"]["w"]["phases"]["after crash"];
  CHECK(after["kinds"]["get"]["latency"]["p50"].get<double>() == close_to(0.0005, 0.02));
}

TEST_CASE("a workload that chooses the nearest node has it forward them") {
  const WholeRun run(
      three_zones(led_from_c, R"("target": "s", "mix": {"put": 1}, "contact": "nearest")", ""));
  CHECK(median(run, "all") == close_to(0.0045, 0.02));
}

TEST_CASE("clients in a zone are near its nodes, and on its side of a partition") {
  const WholeRun run(three_zones(
      R"("s": {"model": "microservice", "work": "0s", "on": "dc/c"})", R"("target": "s")",
      R"({"at": "5s", "partition": [["dc/c"], ["dc/a", "dc/b"]]})", "dc/c"));
  CHECK(unanswered(run) == 0);
  CHECK(median(run, "all") == close_to(0.0005, 0.02));
}

TEST_CASE("services that share a host while others are idle are pointed out") {
  const WholeRun run(R"({"duration": "1s", "topology": {"regions": {"dc": 5}},
      "services": {"lb": {"model": "load_balancer", "nodes": 1, "upstream": "web"},
                   "web": {"model": "microservice", "nodes": 3},
                   "apart": {"model": "microservice", "on": "dc/4"}},
      "workloads": {"w": {"target": "lb"}}})");
  const auto& services = run.scenario().services;
  REQUIRE(services[1].notes.size() == 1);
  CHECK(services[1].notes[0].starts_with("lb and web share the cores of dc/0, while 1 of"));
  CHECK(services[2].notes.empty());
}

}  // namespace
}  // namespace faultline::testing
