// Each scenario in scenarios/systems meets its expectations, which were worked out by hand.
#include <filesystem>
#include <string>

#include <doctest/doctest.h>

#include "sim/scenario/presets/presets.hpp"

#include "tests/sim/run/whole_run.hpp"

namespace faultline::testing {
namespace {

std::string scenario_path(const std::string& preset) {
  return FAULTLINE_SOURCE_DIR "/scenarios/systems/" + preset + ".json";
}

void check_answer(const std::string& preset) {
  const Json expectations =
      WholeRun(Document::read(scenario_path(preset))).result()["expectations"];
  REQUIRE_FALSE(expectations.empty());
  for (const Json& expectation : expectations) {
    CHECK_MESSAGE(expectation.at("met").get<bool>(), expectation.dump());
  }
}

TEST_CASE("every preset has a scenario") {
  for (const std::string& preset : preset_names()) {
    CHECK_MESSAGE(std::filesystem::exists(scenario_path(preset)), preset);
  }
}

TEST_CASE("alb: a dead host gets requests for two health checks") { check_answer("alb"); }
TEST_CASE("cloudfront: traffic is billed in tiers") { check_answer("cloudfront"); }
TEST_CASE("nat_gateway: every byte is billed") { check_answer("nat_gateway"); }
TEST_CASE("nlb: connections stay in their zone") { check_answer("nlb"); }
TEST_CASE("pgbouncer: 20 connections carry 400 queries of 50 ms") { check_answer("pgbouncer"); }
TEST_CASE("cassandra: three consistency levels in a partition") { check_answer("cassandra"); }
TEST_CASE("celery: a crash loses the running tasks") { check_answer("celery"); }
TEST_CASE("dynamodb: reads outlive the leader") { check_answer("dynamodb"); }
TEST_CASE("elasticsearch: a frozen node holds up writes") { check_answer("elasticsearch"); }
TEST_CASE("etcd: each kill of the leader costs one election") { check_answer("etcd"); }
TEST_CASE("haproxy: six servers survive the loss of one") { check_answer("haproxy"); }
TEST_CASE("kafka: a dead broker's partitions wait for its session") { check_answer("kafka"); }
TEST_CASE("kubernetes-hpa: saturated pods grow by steps") { check_answer("kubernetes-hpa"); }
TEST_CASE("mariadb: one apply thread falls behind") { check_answer("mariadb"); }
TEST_CASE("mongodb: secondaries lag behind majority writes") { check_answer("mongodb"); }
TEST_CASE("mysql: outage and lost writes of a failover") { check_answer("mysql"); }
TEST_CASE("nginx: a dead host keeps its share") { check_answer("nginx"); }
TEST_CASE("postgres: outage and lost writes of a failover") { check_answer("postgres"); }
TEST_CASE("prometheus: a restart replays the head") { check_answer("prometheus"); }
TEST_CASE("rabbitmq: a failover loses no confirmed message") { check_answer("rabbitmq"); }
TEST_CASE("redis: a split brain loses the old master's writes") { check_answer("redis"); }
TEST_CASE("s3: first-byte latency and multipart reads") { check_answer("s3"); }
TEST_CASE("sqs: a crash hides messages for the visibility timeout") { check_answer("sqs"); }
TEST_CASE("aurora: a failover takes under 60 s") { check_answer("aurora"); }
TEST_CASE("consul: stale reads need no quorum") { check_answer("consul"); }
TEST_CASE("rds-multi-az: a failover takes 60 to 120 s") { check_answer("rds-multi-az"); }
TEST_CASE("riak: fallback nodes complete a quorum") { check_answer("riak"); }
TEST_CASE("scylladb: QUORUM outlives the smaller data centre") { check_answer("scylladb"); }
TEST_CASE("tidb: a lost zone costs up to 20 s") { check_answer("tidb"); }
TEST_CASE("zookeeper: writes stop for syncLimit") { check_answer("zookeeper"); }

}  // namespace
}  // namespace faultline::testing
