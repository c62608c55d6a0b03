// Segments, consumers' limits, findings and bad input.
#include <fmt/format.h>

#include "tests/models/messaging/log/cluster.hpp"

namespace faultline::commit_log {
namespace {

TEST_CASE("a record takes linger, two round trips and three requests' work to be acknowledged") {
  CHECK(Seen(cluster())("p", "latency/p50") == Within{0.0061, 0.00615});
  CHECK(Seen(cluster(R"({"services": {"k": {"acks": 1}}})"))("p", "latency/p50") ==
        Within{0.00555, 0.00556});
  CHECK(Seen(cluster(R"({"services": {"k": {"acks": 0}}})"))("p", "latency/p50") ==
        Within{0.005, 0.005});
}

TEST_CASE("retention deletes whole segments, also those that a consumer has not read") {
  // A batch has 1,071 bytes, a segment 100 of them. Two segments are too few for 250 kB.
  const Seen seen(
      cluster(R"({"services": {"k": {"segment_size": "107100B", "retention_size": "250kB"}},
      "faults": [{"at": "500ms", "for": "15s", "pause": "w/0"}]})"));
  CHECK(seen.parts("k", "log_start_offset").front() == 700);
  CHECK(seen.parts("k", "segments").front() == 3);
  CHECK(seen.holds("no_lost_records", "k"));
  CHECK(seen("w", "lost_records") == Within{699, 700});
  CHECK(seen.finds("k", "Retention deleted"));
}

TEST_CASE("compaction keeps the last record of each key, and a new replica copies the gaps") {
  const Seen seen(cluster(R"({"services": {"k": {"segment_size": "107100B", "cleanup": "compact"}},
      "workloads": {"p": {"keys": {"count": 5}}},
      "faults": [{"at": "500ms", "for": "15s", "pause": "w/0"},
                 {"at": "13s", "for": "1s", "crash": {"target": "k/1", "disk": "lost"}}]})"));
  CHECK(seen("w", "processed") == Within{105, 106});  // five keys, and the active segment
  CHECK(seen.holds("exactly_once"));
  CHECK(seen.parts("k", "in_sync_replicas").front() == 3);
}

TEST_CASE("a poison record is dead-lettered, or blocks its partition") {
  const Json scenario = cluster(R"({"services": {"w": {"poison_fraction": 0.02}}})");
  const Seen skips(scenario);
  CHECK(skips("w", "dead_letters") == Within{8, 34});
  CHECK(skips("w", "processed") + skips("w", "dead_letters") == 1000);
  CHECK(skips("w", "redeliveries") == 9 * skips("w", "dead_letters"));
  const Seen blocks(patched(scenario, R"({"services": {"w": {"on_failure": "block"}}})"));
  CHECK(blocks("w", "processed") < 300);
  CHECK(blocks("w", "processed") + blocks.parts("w", "consumer_lag").front() == 1000);
  CHECK(blocks.holds("no_lost_records"));
}

TEST_CASE("a consumer that polls too rarely leaves the group, and repeats its records") {
  const Json slow = cluster(
      R"({"duration": "40s", "services": {"w": {"work": "20ms", "max_poll_interval": "2s",
          "heartbeat": "500ms"}}})");
  CHECK(Seen(slow)("w", "duplicates") > 100);
  const Seen cured(patched(slow, R"({"services": {"w": {"max_poll_records": 50}}})"));
  CHECK(cured("w", "rebalances") == 0);
  CHECK(cured("w", "processed") == 1000);
}

TEST_CASE("records without a key fill one partition's batch after the other") {
  const Seen seen(
      cluster(R"({"services": {"k": {"topics": "a", "partitions": 4, "batch_size": "10161B"}},
      "workloads": {"p": {"produce": {"keyed": false, "batch": 10}}}})"));
  CHECK(seen("k", "records_per_batch") == 10);
  CHECK(seen.parts("k", "log_end_offset") == std::vector<double>(4, 250));
}

TEST_CASE("a producer's buffer is bounded, and it gives records up after the delivery timeout") {
  const Json down = cluster(R"({"duration": "30s",
      "faults": [{"at": "500ms", "for": "12s", "crash": ["k/0", "k/1", "k/2"]}]})");
  CHECK(Seen(down)("k", "published") == 1000);
  CHECK(Seen(patched(down, R"({"services": {"k": {"buffer_size": "100kB"}}})"))("k", "published") ==
        Within{95, 100});
  const Seen late(patched(down, R"({"services": {"k": {"delivery_timeout": "1s"}}})"));
  CHECK(late("k", "published") == 0);
}

TEST_CASE("nodes that an autoscaler removes before the run never join the group") {
  const Seen seen(cluster(R"({"services": {"k": {"partitions": 4}, "w": {"nodes": 4},
      "scaler": {"model": "autoscaler", "on": "dc/app", "upstream": "w", "first": 1}}})"));
  CHECK(seen("w", "end_to_end_max") < 0.01);
  CHECK(seen("w", "processed") == 1000);
}

TEST_CASE("findings name a hot partition and idle consumers") {
  CHECK(Seen(lesson("kafka/hot-partition")).finds("kafka", "is a hot partition"));
  const Seen even(lesson("consumer_groups/too-many"));
  CHECK_FALSE(even.finds("kafka", "hot partition"));
  CHECK(even.finds("kafka", "8 consumers for 4 partitions, and 4 of them got none"));
}

TEST_CASE("bad input gets one message with its place") {
  const auto check = [](const std::string& services, const std::string& words) {
    std::string message;
    try {
      read(cluster(fmt::format(R"({{"services": {{{}}}}})", services)));
    } catch (const BadInput& error) {
      message = error.what();
    }
    CHECK_MESSAGE(message.find(words) != std::string::npos, message);
    CHECK_MESSAGE(message.find('\n') == std::string::npos, message);
  };
  check(R"("k": {"replication_factor": 4})", "/services/k/replication_factor: 4 replicas need");
  check(R"("k": {"min_insync_replicas": 4})", "/services/k/min_insync_replicas: 4 is above");
  check(R"("k": {"partitions": 0})", "/services/k/partitions");
  check(R"("k": {"topics": {"a": 0}})", "/services/k/topics");
  check(R"("k": {"topics": {"a": 100001}})", "too many partitions");
  check(R"("k": {"acks": 2})", "/services/k/acks");
  check(R"("k": {"acks": 1, "idempotence": true})", "/services/k/idempotence");
  check(R"("w": {"topic": "c"})", R"(/services/w/topic: unknown topic "c")");
  check(R"("w": {"upstream": "db"}, "db": {"model": "quorum"})", "/services/w/upstream");
  check(R"("w": {"output_topic": "a"})", "records go round for ever");
  check(R"("w": {"transactional": true})", "/services/w/transactional");
  check(R"("w": {"fencing": false})", "/services/w/fencing");
}

}  // namespace
}  // namespace faultline::commit_log
