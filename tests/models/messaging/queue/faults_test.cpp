// What survives which fault, and broken brokers that the checks must catch.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include "tests/models/messaging/queue/pipeline.hpp"

namespace faultline::testing {
namespace {

using queue::Flaw;

/// Order is kept and each record takes effect once, whatever happens.
Json strict_pipeline() {
  return pipeline(R"json({"duration": "30s",
    "services": {"mq": {"fifo": true, "deduplication_window": "1min", "connection_timeout": "3s",
                        "max_deliveries": 0},
                 "w": {"nodes": 2, "concurrency": 4, "wait": "exponential(20ms)",
                       "idempotent": true}},
    "workloads": {"p": {"keys": {"count": 10}}}})json");
}

void check_exactly_once_in_order(const Outcomes& run) {
  CHECK(run("mq", "published") == 1000);
  CHECK(run("w", "processed") == 1000);
  for (const char* check : {"no_lost_records", "key_order", "partition_order", "exactly_once"}) {
    CHECK_MESSAGE(run.verdict(check) == "valid", check);
  }
}

TEST_CASE("no confirmed message is lost when any node crashes, loses power, pauses or is cut off") {
  for (const char* node : {"mq/leader", "mq/follower", "w/0"}) {
    for (const char* fault :
         {R"("crash": "{}")", R"("crash": {{"target": "{}", "disk": "unsynced_lost"}})",
          R"("crash": {{"target": "{}", "disk": "lost"}})", R"("pause": "{}")",
          R"("partition": [["{}"], ["rest"]])"}) {
      const std::string faults = fmt::format(R"({{"faults": [{{"at": "5s", "for": "5s", {}}}]}})",
                                             fmt::format(fmt::runtime(fault), node));
      CAPTURE(faults);
      check_exactly_once_in_order(Outcomes(patched(strict_pipeline(), faults)));
    }
  }
}

TEST_CASE("random faults on a network that loses, doubles and reorders") {
  for (int seed = 1; seed <= 10; ++seed) {
    Json scenario = patched(strict_pipeline(), R"({
      "services": {"mq": {"visibility_timeout": "2s"}}, "duration": "45s",
      "topology": {"within": {"loss": 0.02, "duplication": 0.05, "reordering": 0.2}},
      "faults": [
        {"mtbf": "3s", "mttr": "1s", "until": "12s",
         "crash": {"target": "mq/random", "disk": "unsynced_lost"}},
        {"mtbf": "4s", "mttr": "2s", "until": "12s", "partition": [["mq/leader"], ["rest"]]},
        {"mtbf": "3s", "mttr": "1s", "until": "12s", "crash": "w/random"}]})");
    scenario["seed"] = seed;
    scenario["services"]["mq"]["delivery"] = seed % 2 == 0 ? "push" : "pull";
    CAPTURE(seed);
    check_exactly_once_in_order(Outcomes(scenario));
  }
}

TEST_CASE("a connection hides loss, duplication and reordering") {
  const Outcomes run(pipeline(R"({"topology": {"within": {"latency": "0.25ms"}, "between_zones":
      {"latency": "10ms", "loss": 0.1, "duplication": 0.1, "reordering": 0.3}},
    "workloads": {"p": {"keys": {"count": 1}}}})"));
  CHECK(run("w", "processed") == 1000);
  CHECK(run("w", "redeliveries") == 0);
  CHECK(run.verdict("key_order") == "valid");
}

TEST_CASE("a backlog outlives a snapshot and a restart") {
  // One entry for each of 12,000 publishes, and a snapshot after 10,000. mq/2 is sent one.
  const Outcomes run(pipeline(R"({"services": {"w": {"work": "0.1ms"}},
    "workloads": {"p": {"arrivals": {"constant": "1200/s"}}},
    "faults": [{"at": "0.5s", "for": "14.5s", "crash": "w/0"},
               {"at": "0.5s", "for": "11.5s", "crash": "mq/2"},
               {"at": "14s", "crash": "mq/0"}, {"at": "14s", "for": "1s", "crash": "mq/1"}]})"));
  CHECK(run("w", "processed") == 12'000);
  CHECK(run("w", "duplicates") == 0);
}

TEST_CASE("what is not on disk is lost, and the settings say so") {
  const Json scenario = pipeline(R"({"services": {"mq": {"replicas": 1}},
    "faults": [{"at": "0.5s", "for": "14.5s", "crash": "w/0"},
               {"at": "4.005s", "for": "1s", "crash": "mq/0"}]})");
  CHECK(Outcomes(scenario)("w", "processed") == 1000);
  const Outcomes transient(patched(scenario, R"({"services": {"mq": {"durability": "memory"}}})"));
  CHECK(transient("mq", "lost_records") == 301);  // published from 1 s to 4 s
  CHECK(transient("w", "lost_records") == 301);
  CHECK(transient.delivery() == "no guarantee / at-most-once");
}

TEST_CASE("messages that remain only on a lost disk count as lost") {
  const Outcomes run(pipeline(R"({"services": {"w": {"topic": "b"}},
    "faults": [{"at": "15s", "crash": {"target": "dc/mq", "disk": "lost"}}]})"));
  CHECK(run("mq", "lost_records") == 1000);
}

constexpr const char* isolated_leader =
    R"({"faults": [{"at": "5s", "for": "5s", "partition": [["mq/0"], ["mq/1", "mq/2"]]}]})";

TEST_CASE("without confirms, what goes to a leader without a majority is lost") {
  const Outcomes run(
      patched(pipeline(isolated_leader), R"({"services": {"mq": {"confirms": false}}})"));
  // It steps down after 1 s, at its next heartbeat.
  CHECK(run("w", "lost_records") >= 90);
  CHECK(run("w", "lost_records") <= 110);
}

void check_caught(const Json& scenario, Flaw flaw, const char* check) {
  CHECK(Outcomes(scenario).verdict(check) == "valid");
  CHECK(Outcomes(scenario, flaw).verdict(check) == "invalid");
}

TEST_CASE("flaw: a broker that confirms before the commit loses messages") {
  check_caught(pipeline(isolated_leader), Flaw::confirms_before_commit, "no_lost_records");
}

TEST_CASE("flaw: a broker that does not requeue loses messages") {
  check_caught(pipeline(R"({"services": {"w": {"work": "12ms"}},
                            "faults": [{"at": "5s", "for": "1s", "crash": "w/0"}]})"),
               Flaw::deletes_unacknowledged, "no_lost_records");
}

TEST_CASE("flaw: a FIFO queue with several messages of a group in flight reorders them") {
  check_caught(strict_pipeline(), Flaw::ignores_message_groups, "key_order");
}

TEST_CASE("flaw: without deduplication, a publisher whose confirms are lost causes duplicates") {
  check_caught(pipeline(R"({
    "services": {"mq": {"deduplication_window": "1min", "connection_timeout": "2s"}},
    "faults": [{"at": "5s", "for": "3s", "partition": [["dc/mq"], ["dc/app"]], "one_way": true}]})"),
               Flaw::skips_deduplication, "no_duplicates");
}

}  // namespace
}  // namespace faultline::testing
