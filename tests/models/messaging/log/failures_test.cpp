// Kafka's failure stories, each with its cure off and on, and logs that are broken on purpose.
#include <algorithm>
#include <numeric>

#include <fmt/format.h>

#include "tests/models/messaging/log/cluster.hpp"

namespace faultline::commit_log {
namespace {

TEST_CASE("KIP-101: truncation to the high watermark loses committed records") {
  // The follower saved its high watermark at 5 s and crashes at 8 s: 300 records.
  CHECK(Seen(lesson("kafka/epochs"))("kafka", "lost_records") == Within{299, 302});
  CHECK(Seen(lesson("kafka/epochs", R"({"services": {"kafka": {"leader_epochs": true}}})"))
            .holds("no_lost_records", "kafka"));
}

TEST_CASE("an unclean election loses what the leader acknowledged alone, a clean one waits") {
  const Seen unclean(lesson("kafka/unclean"));
  CHECK(unclean("kafka", "lost_records") == Within{749, 751});  // 15 s at 50/s
  const Seen clean(
      lesson("kafka/unclean", R"({"services": {"kafka": {"unclean_election": false}}})"));
  CHECK(clean.holds("no_lost_records", "kafka"));
  CHECK(clean("shop", "latency/max") < 1);
  CHECK(clean("shop", "availability") <
        unclean("shop", "availability") - 0.3);  // 17.5 s of 50 more
}

TEST_CASE("KIP-966: the last replica standing loses its page cache") {
  const Json story =
      cluster(R"({"duration": "30s", "services": {"k": {"nodes": 5, "session_timeout": "2s"}},
      "faults": [{"at": "3s", "for": "17s", "partition": [["k/2"], ["rest"]], "label": "first"},
                 {"at": "7s", "for": "13s", "partition": [["k/1"], ["rest"]], "label": "second"},
                 {"at": "12s", "for": "4s", "crash": {"target": "k/0",
          "disk": "unsynced_lost"}}]})");
  // Nothing has been flushed, and records were acknowledged from 1 s to 7 s.
  const Seen before(patched(story, R"({"services": {"k": {"eligible_leader_replicas": false}}})"));
  CHECK(before("k", "lost_records") == Within{599, 601});
  const Seen cured(story);
  CHECK(cured.holds("no_lost_records", "k"));
  CHECK(cured.parts("k", "leader").front() == 1);
}

TEST_CASE("KIP-429: an eager rebalance stops all partitions, a cooperative one those that move") {
  // The last heartbeat was at 3 s, so the session ends at 23 s. The restarted consumer joins at
  // 6 s, and the others hear of it at 9 s. A quarter of the partitions stops at 5 s.
  const Seen seen(lesson("consumer_groups/restart"));
  CHECK(seen("eager", "rebalance_pause") == Within{18 * 0.25 + 14 * 0.75, 15.2});
  CHECK(seen.finds("kafka", "eager had no consumer for 3 of its 12 partitions for up to 18."));
  CHECK(seen.finds("kafka", "9 more had none for up to 14."));
  CHECK(seen.finds("kafka", "cooperative had no consumer for 3 of its 12 partitions"));
  CHECK(seen("cooperative", "rebalance_pause") == Within{18 * 0.25, 4.6});
}

TEST_CASE("when the leader's host dies, the findings tell of the stall and of the risk") {
  // The 600 records from 5 s on wait for the request that went to the dead host.
  const Seen seen(cluster(R"({"duration": "45s", "services": {"k": {"acks": 1}},
      "faults": [{"at": "5s", "crash": {"target": "k/0", "host": true}}]})"));
  CHECK(seen.finds("k", "60 % of the records waited over a second for k to acknowledge them"));
  CHECK(seen.finds("k", "a producer waits 30 s (request_timeout)"));
  CHECK(seen.finds("k", "lost no acknowledged record in this run, but its settings allow that"));
  CHECK(seen("k", "offline_partitions", "before") == 0);
  CHECK(seen("k", "offline_partitions") == 1);  // broker 1 leads the partition of "b"
}

TEST_CASE("what a worker repeats is a duplicate for the next group of the pipeline") {
  // No offset is committed before the crash at 4 s, so the 300 records until then come again.
  const Json pipeline = cluster(R"({"services": {
      "w": {"output_topic": "b", "session_timeout": "6s", "commit_interval": "8s"},
      "next": {"model": "worker", "on": "dc/w/1", "upstream": "k", "topic": "b"}},
      "faults": [{"at": "4s", "for": "1s", "crash": "w/0"}]})");
  const Seen plain(pipeline);
  CHECK(plain("w", "duplicates") == Within{298, 300});
  CHECK(plain("next", "duplicate_effects") == Within{297, 300});
  CHECK(plain("next", "processed") == 1000);
  const Seen idempotent(patched(pipeline, R"({"services": {"next": {"idempotent": true}}})"));
  CHECK(idempotent("next", "duplicates") == plain("next", "duplicates"));
  CHECK(idempotent.holds("exactly_once", "next"));
}

TEST_CASE("KIP-98: a zombie commits unless it is fenced") {
  const Seen fenced(lesson("consumer_groups/zombie"));
  CHECK(fenced.holds("exactly_once", "billing"));
  CHECK(fenced.holds("no_aborted_reads", "committed"));
  CHECK_FALSE(fenced.holds("no_aborted_reads", "uncommitted"));
  const Seen unfenced(
      lesson("consumer_groups/zombie", R"({"services": {"billing": {"fencing": false}}})"));
  CHECK(unfenced("billing", "duplicate_effects") == fenced("billing", "duplicates"));
  CHECK_FALSE(unfenced.holds("exactly_once", "billing"));
}

TEST_CASE("broken: a leader that does not wait for its followers loses records") {
  const Json scenario = lesson("kafka/acks", R"({"services": {"kafka": {"acks": "all"}}})");
  CHECK(Seen(scenario).holds("no_lost_records", "kafka"));
  CHECK_FALSE(Seen(scenario, Flaw::ignores_followers).holds("no_lost_records", "kafka"));
}

TEST_CASE("broken: without sequence numbers a retry is a duplicate") {
  // The followers have batches whose acknowledgement the dead leader never sent.
  const Json scenario = cluster(R"({"faults": [{"at": "5s", "crash": "k/0"},
      {"at": "2s", "link": {"between": ["k/0", ["k/1", "k/2"]], "extra_latency": "50ms"}}]})");
  CHECK(Seen(scenario).holds("no_duplicates"));
  CHECK_FALSE(Seen(scenario, Flaw::ignores_sequences).holds("no_duplicates"));
  CHECK_FALSE(Seen(patched(scenario, R"({"services": {"k": {"idempotence": false}}})"))
                  .holds("no_duplicates"));
}

TEST_CASE("broken: reading beyond the last stable offset shows aborted records") {
  CHECK_FALSE(Seen(lesson("consumer_groups/zombie"), Flaw::ignores_open_transactions)
                  .holds("no_aborted_reads", "committed"));
}

TEST_CASE("a power loss of all brokers loses what was not synced") {
  const Json scenario = cluster(R"({"duration": "40s", "faults": [{"at": "6s", "for": "1s",
      "crash": {"target": ["k/0", "k/1", "k/2"], "disk": "unsynced_lost"}}]})");
  CHECK(Seen(scenario)("k", "lost_records") == Within{499, 500});
  const Seen synced(patched(scenario, R"({"services": {"k": {"durability": "fsync"}}})"));
  CHECK(synced("k", "published") == 1000);
  CHECK(synced.holds("exactly_once"));
}

/// The producer's longest wait with each of several seeds, in ascending order.
std::vector<double> longest_waits(const std::string& fault, const std::string& settings = "{}",
                                  int seeds = 6) {
  Json scenario = cluster(
      R"({"duration": "45s", "interval": "5s",
      "workloads": {"p": {"start": "4s", "stop": "7s"}}})");
  scenario["services"]["k"].merge_patch(Json::parse(settings));
  scenario["faults"].push_back(patched({{"at", "5s"}}, fault));
  std::vector<double> waits;
  for (int seed = 1; seed <= seeds; ++seed) {
    scenario["seed"] = seed;
    waits.push_back(Seen(scenario)("p", "latency/max"));
  }
  std::ranges::sort(waits);
  return waits;
}

void check_all(const std::vector<double>& values, Within bounds) {
  for (const double value : values) CHECK(value == bounds);
}

TEST_CASE("failover takes the session timeout, after the controller's own if that died too") {
  // 9 s from a heartbeat that is 0 to 2 s old, and 0 to 9/8 s until the controller looks: 8.56 s
  // on average, whenever the crash comes. Ticks and the producer's retries add up to 0.3 s.
  for (const char* crash : {R"({"crash": "k/0"})", R"({"crash": "k/0", "at": "6.1s"})"}) {
    const std::vector<double> waits = longest_waits(crash, "{}", 40);
    check_all(waits, {7, 10.43});
    CHECK(std::accumulate(waits.begin(), waits.end(), 0.0) / 40 == Within{8.45, 8.95});
  }
  const std::string three = R"({"partitions": 3})";
  // 1.5 to 2 s for the election, then 9 s.
  check_all(longest_waits(R"({"crash": "k/2"})", three), {10.4, 11.5});
  check_all(longest_waits(R"({"crash": {"target": "k/0", "notice": "1s"}})", three), {0, 0.25});
}

TEST_CASE("a quick restart does not shorten a failover, since the old session must expire") {
  check_all(longest_waits(R"({"crash": "k/0", "for": "1s"})"), {7, 10.43});
  // 10 s down, up to 0.5 s for an election, new sessions of 9 s, up to 2 s until a broker registers
  // again, and up to 1 s until it is in sync.
  check_all(longest_waits(R"({"crash": ["k/0", "k/1"], "for": "10s"})"), {19, 22.5});
}

TEST_CASE("every client leaves a silent or deposed leader after one request timeout") {
  for (const std::string fault : {R"("pause": "k/0")", R"("partition": [["k/0"], ["rest"]])",
                                  R"("partition": [["k/0"], ["k/1", "k/2"]])"}) {
    for (int workers = 1; workers <= 3; ++workers) {  // which shifts the producer's number
      INFO(fault, workers);
      const Seen seen(cluster(fmt::format(R"({{"duration": "45s", "interval": "5s",
          "services": {{"w": {{"nodes": {}}}}}, "faults": [{{"at": "5s", {}}}]}})",
                                          workers, fault)));
      CHECK(seen("p", "latency/max") == Within{30, 30.3});
      // A consumer that still reaches the old leader gets empty answers, and stays with it.
      if (fault.find("k/1") != std::string::npos) continue;
      CHECK(seen("w", "processed") == 1000);
      CHECK(seen("w", "end_to_end_max") == Within{30, 30.8});
    }
  }
}

TEST_CASE("a connection to a dead host takes 10 s to fail, and uses up no batch or retry") {
  check_all(longest_waits(R"({"crash": {"target": "k/0", "host": true}})",
                          R"({"request_timeout": "2s"})"),
            {12, 12.3});
  const Json killed = cluster(R"({"faults": [{"at": "5s", "crash": "k/0"}]})");
  CHECK(Seen(patched(killed, R"({"services": {"k": {"acks": 0}}})"))("k", "lost_records") <= 2);
  CHECK(Seen(patched(killed, R"({"services": {"k": {"retries": 1}}})"))("k", "published") == 1000);
}

TEST_CASE("a leader that was replaced during a pause acknowledges its backlog, and loses it") {
  const Json paused = cluster(R"({"faults": [{"at": "5s", "for": "12s", "pause": "k/0"}]})");
  const Seen alone(patched(paused, R"({"services": {"k": {"acks": 1}}})"));
  CHECK(alone("k", "lost_records") == Within{599, 601});
  CHECK(alone.finds("k", "replaced during a pause"));
  CHECK(Seen(paused).holds("exactly_once"));
}

TEST_CASE("without a majority no leader is elected") {
  const Seen seen(cluster(R"({"services": {"k": {"min_insync_replicas": 1}},
      "faults": [{"at": "5s", "crash": ["k/0", "k/1"]}]})"));
  CHECK(seen("k", "leader_elections") == 0);
  CHECK(seen.finds("k", "still offline"));
}

TEST_CASE("a follower that cannot reach its leader leaves the in-sync replicas, and returns") {
  const Seen seen(cluster(R"({"services": {"k": {"replica_lag_time": "2s"}},
      "faults": [{"at": "3.5s", "for": "5s", "partition": [["k/0"], ["k/1"]]}]})"));
  // It has lagged for 2 s at 5.5 s, and is reviewed every second.
  const double review = RandomStream(1, "log/in-sync review/0").uniform();
  const double wait = std::ceil(5.5 - review) + review - 3.5;
  CHECK(seen("p", "latency/max") == Within{wait - 0.1, wait + 0.2});
  CHECK(seen("k", "leader_elections") == 0);
  CHECK(seen.parts("k", "in_sync_replicas").front() == 3);
}

TEST_CASE(
    "a pipeline of transactions is exactly-once under any one fault at a time, on a bad network") {
  const std::array<std::string, 6> faults{R"("crash": "@")",
                                          R"("pause": "@")",
                                          R"("partition": [["@"], ["rest"]])",
                                          R"("crash": {"target": "@", "disk": "unsynced_lost"})",
                                          R"("crash": {"target": "@", "disk": "lost"})",
                                          R"("crash": {"target": "@", "notice": "300ms"})"};
  const std::array nodes{"k/0", "k/1", "k/2", "k/leader", "w/0", "w/1"};
  for (std::uint64_t seed = 1; seed <= 12; ++seed) {
    Json scenario = cluster(R"({"duration": "90s", "settle": "60s", "interval": "5s",
        "services": {"k": {"partitions": 4, "session_timeout": "3s", "request_timeout": "5s"},
                     "w": {"nodes": 2, "transactional": true, "output_topic": "b",
                           "session_timeout": "4s", "heartbeat": "1s"},
                     "r": {"model": "worker", "on": "dc/w/9", "upstream": "k", "topic": "b",
                           "isolation": "read_committed"}},
        "workloads": {"p": {"arrivals": {"constant": "10/s"}, "stop": "81s",
          "keys": {"count": 10}}}})");
    const Json path{{"latency", "exponential(1ms)"}, {"loss", 0.01}, {"duplication", 0.01}};
    scenario["topology"]["within"] = scenario["topology"]["between_zones"] = path;
    scenario["seed"] = seed;
    if (seed % 2 == 0) scenario["services"]["w"]["assignor"] = "cooperative_sticky";
    RandomStream random(seed, "faults");
    for (int at = 2; at < 80; at += 16) {
      std::string fault = faults[random.below(faults.size())];
      fault.replace(fault.find('@'), 1, nodes[random.below(nodes.size())]);
      scenario["faults"].push_back(
          Json::parse(fmt::format(R"({{"label": "f{0}", "at": "{0}s", "for": "{1}s", {2}}})", at,
                                  1 + random.below(7), fault)));
    }
    INFO(scenario["faults"].dump());
    const Seen seen(scenario);
    CHECK(seen.holds("no_lost_records", "k"));
    for (const char* check : {"exactly_once", "partition_order", "key_order", "no_aborted_reads"}) {
      CHECK(seen.holds(check, "w"));
      CHECK(seen.holds(check, "r"));
    }
    CHECK(seen.parts("r", "consumer_lag") == std::vector<double>(4, 0));
    CHECK(seen.parts("w", "consumer_lag") == std::vector<double>(4, 0));
    CHECK(seen.parts("k", "in_sync_replicas") == std::vector<double>(8, 3));
  }
}

}  // namespace
}  // namespace faultline::commit_log
