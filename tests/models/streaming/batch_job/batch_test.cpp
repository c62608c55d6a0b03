// A batch job against closed forms and answers worked out by hand, and under random faults.
#include "models/streaming/batch_job/scheduler.hpp"

#include "tests/models/streaming/jobs.hpp"
#include "tests/support/close_to.hpp"
#include "tests/support/stretches.hpp"

namespace faultline::testing::batch_test {
namespace {

using batch_job::Flaw;

Json batch(const std::string& patch = "{}") { return job_scenario("batch_job", patch); }

double harmonic(int n) {
  double sum = 0;
  for (int i = 1; i <= n; ++i) sum += 1.0 / i;
  return sum;
}

TEST_CASE("the input is split in proportion, with a task for each partition that has records") {
  const auto splits = batch_job::split_input({{0, 10, 70}, {1, 5, 5}, {2, 0, 1}, {3, 0, 39}}, 5);
  std::vector<std::vector<std::uint64_t>> found;
  found.reserve(splits.size());
  for (const auto& split : splits) found.push_back({split.partition, split.begin, split.end});
  const std::vector<std::vector<std::uint64_t>> expected{{0, 10, 30}, {0, 30, 50}, {0, 50, 70},
                                                         {2, 0, 1},   {3, 0, 19},  {3, 19, 39}};
  CHECK(found == expected);
  CHECK(batch_job::split_input({{0, 0, 2}}, 100).size() == 2);
  CHECK(batch_job::split_input({{0, 7, 7}}, 100).empty());
}

TEST_CASE("n exponential tasks take H(n) means, and backups halve the tail") {
  // Once 75 of 100 have finished, each of the other 25 has two attempts, and ends twice as fast.
  Json scenario = batch(R"json({"duration": "2000s", "interval": "20s",
      "services": {"log": {"nodes": 1, "partitions": 1},
                   "job": {"period": "20s", "startup_time": "0s", "min_tasks": 100, "slots": 40,
                           "work": "0s", "task_overhead": "exponential(1s)"}},
      "workloads": {"w": {"arrivals": {"constant": "10/s"}, "produce": {"batch": 20}}}})json");
  const JobRun plain(scenario);
  CHECK(plain["tasks"] == 99 * 100);
  check_explained(mean_interval(plain.series("run_duration"), 0.99), harmonic(100), 0.15);
  scenario["services"]["job"]["speculation"] = true;
  const JobRun backed(scenario);
  CHECK(backed["backup_tasks"] == 99 * 25);
  check_explained(mean_interval(backed.series("run_duration"), 0.99),
                  harmonic(100) - harmonic(25) / 2, 0.15);
  CHECK(backed.holds("exactly_once"));
}

TEST_CASE("a backup task escapes a slow host") {
  // 12 tasks of 1 s take 10 s on the slow host. 8 have finished after 1 s, and the other 4 get
  // backups at the first check after 1.5 s, which take 1 s.
  Json scenario = batch(R"({"duration": "39s",
      "services": {"log": {"partitions": 1},
                   "job": {"period": "24s", "startup_time": "0s", "min_tasks": 12, "work": "5ms",
                           "task_overhead": "0s"}},
      "faults": [{"at": "1s", "slow": {"target": "dc/job/1", "factor": 0.1}}]})");
  CHECK(JobRun(scenario)["run_duration"] == close_to(10, 0.01));
  scenario["services"]["job"].update({{"speculation", true}, {"speculation_quantile", 0.5}});
  const JobRun backed(scenario);
  CHECK(backed["backup_tasks"] == 4);
  CHECK(backed["run_duration"] == close_to(2.6, 0.01));
}

TEST_CASE("results are half a period and a run old, and cores are held only during runs") {
  // 1 s of start-up, then 6 tasks of 1 s in two waves on 3 slots.
  const JobRun run(batch(R"({"duration": "45s", "warmup": "5s", "services": {"job": {
      "slots": 1, "work": "0s", "task_overhead": "1s", "output_topic": "out"}},
      "workloads": {"w": {"keys": {"count": 50}}}})"));
  CHECK(run["runs"] == 4);
  CHECK(run["results"] == 4 * 50);
  CHECK(run["run_duration"] == close_to(3, 0.01));
  // The records of the last 5 s wait for the run at 50 s.
  CHECK(run["freshness_mean"] == close_to((40 * (10.0 / 2 + 3) + 5 * (7.5 + 3)) / 45, 0.01));
  CHECK(run["cores_held"] == close_to(12 * 3.0 / 10, 0.01));
  CHECK(run.holds("key_order"));
  CHECK_FALSE(run.finds("lag"));
}

TEST_CASE("a crash repeats a node's tasks, or the whole run if the node is the driver") {
  // The run of 10 s has 6 tasks of 2 s from 11 s on. They start again at 12 s, or at 13 s after
  // another start-up. The remaining records are visible at 23 s.
  Json scenario = batch(R"({"duration": "19s", "services": {"job": {"task_overhead": "2s"}},
                            "faults": [{"at": "12s", "crash": "job/1"}]})");
  const JobRun executor(scenario);
  CHECK(executor["retried_tasks"] == 2);
  CHECK(executor["freshness_mean"] == close_to((10 * (5 + 4) + 9 * (23 - 14.5)) / 19, 0.01));
  CHECK(executor.applied() == 1900);
  // The new driver waits 2 s for the missing node, and takes the records up to 14 s.
  scenario["faults"][0]["crash"] = "job/0";
  const JobRun driver(scenario);
  CHECK(driver["freshness_mean"] == close_to((14 * (7 + 3) + 5 * (23 - 16.5)) / 19, 0.01));
  CHECK(driver.applied() == 1900);
  CHECK(driver.holds("exactly_once"));
}

TEST_CASE("a run that takes longer than the period is reported") {
  const JobRun run(batch(R"({"services": {"log": {"partitions": 1}, "job": {"work": "12ms"}}})"));
  CHECK(run.finds("took longer than its period"));
  CHECK(run.holds("no_lost_records"));
}

JobRun batch_in_chaos(int seed, Flaw flaw) {
  const Json scenario = batch(R"json({"services": {"job": {"period": "2s", "startup_time": "100ms",
      "task_overhead": "exponential(400ms)", "speculation": true}}})json");
  return JobRun(under_chaos(scenario, seed), [flaw](void* parameters) {
    static_cast<batch_job::Parameters*>(parameters)->flaw = flaw;
  });
}

TEST_CASE("under random faults each record takes effect exactly once") {
  for (int seed = 1; seed <= 8; ++seed) {
    CAPTURE(seed);
    const JobRun run = batch_in_chaos(seed, Flaw::none);
    CHECK(run.holds("exactly_once"));
    CHECK(run.applied() == 4000);
  }
}

TEST_CASE("the check of exactly-once effects catches a broken driver") {
  for (const Flaw flaw : {Flaw::offsets_first, Flaw::skips_lost_tasks, Flaw::backups_count_too}) {
    CAPTURE(static_cast<int>(flaw));
    bool caught = false;
    for (int seed = 1; seed <= 8 && !caught; ++seed) {
      caught = batch_in_chaos(seed, flaw).check("exactly_once")["verdict"] == "invalid";
    }
    CHECK(caught);
  }
}

TEST_CASE("settings that cannot work are refused") {
  check_invalid(batch(R"({"services": {"job": {"speculation_multiplier": 3}}})"),
                "/services/job/speculation_multiplier: has no effect without backup tasks");
  check_invalid(batch(R"({"services": {"job": {"speculation": true, "nodes": 1}}})"),
                "a backup task runs on another node");
  check_invalid(batch(R"({"services": {"job": {"upstream": "db"}, "db": {"model": "raft"}}})"),
                "/services/job/upstream");
}

}  // namespace
}  // namespace faultline::testing::batch_test
