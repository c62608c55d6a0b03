// Trials and warm-up pilots, run in real child processes.
#include "sim/experiment/trials/trial_sets.hpp"

#include <filesystem>

#include <doctest/doctest.h>

#include "sim/experiment/trials/pilots.hpp"
#include "sim/experiment/trials/trial_jobs.hpp"

#include "tests/sim/experiment/fixtures.hpp"

namespace faultline {
namespace {

using testing::RecordedProgress;
using testing::tiny_scenario;

Json summary_of_tiny_trials(const TrialOptions& options, Progress& progress) {
  const Scenario scenario = tiny_scenario();
  const ScratchFolder scratch;
  const TrialSets all = run_trials_of({&scenario}, options, {{scratch.path(), ""}}, progress);
  REQUIRE(all.status == exit_ok);
  return all.sets.at(0).summary;
}

TEST_CASE("trials give the same summary for any number of parallel jobs") {
  RecordedProgress progress;
  TrialOptions options;
  options.trials = 4;
  const Json serial = summary_of_tiny_trials(options, progress);
  CHECK(progress.stages == std::vector<std::string>{"tiny, 4 trials"});
  CHECK(progress.shown == std::vector<double>{0.25, 0.5, 0.75, 1});
  for (std::size_t i = 0; i < 4; ++i) {
    CHECK(serial["seeds"][i].get<std::uint64_t>() == seed_of_trial(4, i + 1));
  }
  options.jobs = 3;
  CHECK(serial.dump() == summary_of_tiny_trials(options, progress).dump());
}

TEST_CASE("trials use the seeds that they are given") {
  RecordedProgress progress;
  TrialOptions options;
  options.trials = 2;
  options.seeds = {77, 5};
  CHECK(summary_of_tiny_trials(options, progress)["seeds"].dump() == "[77,5]");
}

TEST_CASE("a precision adds rounds of trials until it is reached, or until the limit") {
  RecordedProgress progress;
  TrialOptions options;
  options.most_trials = 15;
  options.precision = Precision{0.5, {"throughput"}};
  const Json loose = summary_of_tiny_trials(options, progress);
  CHECK(loose["seeds"].size() == 10);
  CHECK(loose["precision"]["reached"].get<bool>());

  progress.stages.clear();
  options.precision->share = 1e-4;
  const Json tight = summary_of_tiny_trials(options, progress);
  CHECK(tight["seeds"].size() == 15);
  CHECK_FALSE(tight["precision"]["reached"].get<bool>());
  CHECK(progress.stages ==
        std::vector<std::string>{"tiny, 10 trials", "tiny, 13 trials", "tiny, 15 trials"});
}

TEST_CASE("the first trial leaves a full result, next to the summary of all") {
  RecordedProgress progress;
  const Scenario scenario = tiny_scenario();
  const ScratchFolder scratch;
  const ScratchFolder out;
  TrialOptions options;
  options.trials = 2;
  const TrialSets all =
      run_trials_of({&scenario}, options, {{scratch.path(), out.path()}}, progress);
  write_trials(all.sets.at(0), out.path(), progress);
  CHECK(read_result(out.path())["seed"].get<int>() == 4);
  CHECK(Json::parse(testing::file_text(out.path() + "/trials.json"))["seeds"].size() == 2);
  CHECK(testing::contains(testing::file_text(out.path() + "/trials_timeseries.csv"), "clients"));
}

TEST_CASE("trials stop at the first that cannot be written, and keep those before it") {
  RecordedProgress progress;
  const Scenario scenario = tiny_scenario();
  const ScratchFolder scratch;
  std::vector<TrialJob> jobs;
  for (const char* name : {"/first", "/missing/second", "/third"}) {
    jobs.emplace_back().scenario = &scenario;
    jobs.back().file = scratch.path() + name;
  }
  const TrialsEnd end = run_trials(
      jobs, 1, [](std::size_t) {}, progress);
  CHECK(end.status == exit_bad_input);
  CHECK_FALSE(end.complete);
  CHECK(end.left == std::set<std::size_t>{0});
  CHECK_FALSE(std::filesystem::exists(jobs[2].file));
  CHECK(testing::contains(progress.warnings(), "/missing/second"));
}

TEST_CASE("pilots run only for scenarios that ask for a detected warm-up") {
  RecordedProgress progress;
  std::vector<Scenario> scenarios{tiny_scenario(), tiny_scenario(R"("warmup": "detect")")};
  REQUIRE(find_warmups(scenarios, {"a.json", "b.json"}, 2, false, progress) == exit_ok);
  CHECK(progress.stages.size() == 1);
  CHECK(progress.shown.size() == warmup_pilots);
  CHECK(scenarios[0].warmup_detection.is_null());
  CHECK_FALSE(scenarios[1].detect_warmup);
  CHECK(scenarios[1].warmup_detection["workloads"].contains("clients"));
}

TEST_CASE("a warm-up that cannot be detected is reported with the name of its scenario") {
  RecordedProgress progress;
  std::vector<Scenario> scenarios{tiny_scenario(
      R"("warmup": "detect", "faults": [{"at": "0s", "for": "1s", "pause": "store/0"}])")};
  const auto find = [&] { find_warmups(scenarios, {"early.json"}, 1, false, progress); };
  CHECK(testing::bad_input_of(find).starts_with("early.json: /warmup"));
}

}  // namespace
}  // namespace faultline
