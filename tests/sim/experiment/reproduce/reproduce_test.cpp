// Stored results are read, run again and compared.
#include "sim/experiment/reproduce/reproduce.hpp"

#include <doctest/doctest.h>

#include "sim/experiment/jobs/run_into.hpp"
#include "sim/experiment/sweep/sweep.hpp"
#include "sim/run/result/write.hpp"

#include "tests/sim/experiment/fixtures.hpp"

namespace faultline {
namespace {

using namespace testing;

struct StoredRun {
  StoredRun() {
    REQUIRE(run_into(tiny_scenario(), stored.path(), {RunFiles::all}, progress).status == exit_ok);
  }

  template <class Edit>
  void edit(const std::string& file, const Edit& change) const {
    const std::string path = stored.path() + "/" + file;
    Json json = Json::parse(file_text(path));
    change(json);
    write_json(path, json);
  }

  /// Of history.jsonl, result.json and timeseries.csv, by name.
  std::map<std::string, Changes> reproduce() {
    const Original original = runs_at(stored.path(), registry()).at(0);
    const ScratchFolder scratch;
    Repetition now;
    REQUIRE(repeat_original(original, 1, scratch.path(), progress, now) == exit_ok);
    std::map<std::string, Changes> all;
    for (auto& [file, changes] : changes_in_run(original.results.runs[0], now.runs[0], false)) {
      all[file] = std::move(changes);
    }
    REQUIRE(all.size() == 3);
    return all;
  }

  RecordedProgress progress;
  ScratchFolder stored;
};

TEST_CASE_FIXTURE(StoredRun, "a stored run reproduces without changes") {
  for (const auto& file : reproduce()) CHECK(file.second.lines.empty());
}

TEST_CASE_FIXTURE(StoredRun, "a changed metric is named, and a new one is no change") {
  edit("result.json", [](Json& result) {
    Json& all = result["workloads"]["clients"]["phases"]["all"];
    all["ok"] = 0;
    all.erase("goodput");
  });
  const Changes changes = reproduce().at("result.json");
  CHECK(changes.metrics == std::set<std::string>{"ok"});
  CHECK(changes.added == std::vector<std::string>{"/workloads/clients/phases/all/goodput"});
}

TEST_CASE("an explanation in other words is no change, but its absence or another verdict is") {
  const Json stored = Json::parse(R"({"why": ["a"], "checks": {"causal": {"verdict": "invalid",
      "reason": "b", "witness": [{"explanation": "c", "key": 1}]}}})");
  Json now = stored;
  now["why"][0] = "x";
  Json& check = now["checks"]["causal"];
  check["reason"] = "y";
  check["witness"][0]["explanation"] = "z";
  CHECK(changes_in_json(stored, now).lines.empty());
  CHECK(changes_in_json(stored, now).reworded);
  check["verdict"] = "valid";
  check["witness"][0]["key"] = 2;
  check.erase("reason");
  CHECK(changes_in_json(stored, now).lines.size() == 3);
}

TEST_CASE_FIXTURE(StoredRun, "a result whose scenario was edited is refused") {
  edit("scenario.json", [](Json& scenario) { scenario["seed"] = 5; });
  CHECK(contains(bad_input_of([&] { runs_at(stored.path(), registry()); }), "it was edited"));
}

TEST_CASE("one run of a sweep reproduces by its number") {
  RecordedProgress progress;
  const ScratchFolder scratch;
  SweepRunOptions options;
  options.out = scratch.path();
  REQUIRE(Sweep(tiny_plan(), options, {}).run(nullptr, progress) == exit_ok);
  SweepTask found;
  Changes changes;
  const auto reproduce = [&](std::uint64_t number) {
    return reproduce_run_of_sweep(
        options.out, number, registry(), progress,
        [&](const SweepPlan&, const SweepTask& task, const std::string&) { found = task; },
        changes);
  };
  CHECK(reproduce(3) == exit_ok);
  CHECK(found.point == 2);
  CHECK(found.trial == 1);
  CHECK(changes.lines.empty());
  CHECK_THROWS_AS(reproduce(5), BadInput);
}

}  // namespace
}  // namespace faultline
