#include "sim/experiment/reproduce/reproduce.hpp"

#include <algorithm>
#include <filesystem>

#include <fmt/format.h>

#include "sim/experiment/jobs/command.hpp"
#include "sim/experiment/jobs/folders.hpp"
#include "sim/experiment/jobs/run_into.hpp"
#include "sim/experiment/refuse.hpp"
#include "sim/experiment/sweep/executors/runner.hpp"
#include "sim/experiment/trials/comparison.hpp"
#include "sim/experiment/trials/trial_file.hpp"
#include "sim/run/result/write.hpp"

namespace faultline {
namespace {

/// Prepares the query for the digest of a completed run.
SQLite::Statement digests_in(const SQLite::Database& tables) {
  try {
    return {tables, "SELECT digest FROM runs WHERE run = ? AND status = 'done'"};
  } catch (const SQLite::Exception&) {
    refuse(tables.getFilename(),
           "has no digests of its runs (run the sweep again with this version)");
  }
}

/// The instant at which the run of a result was interrupted; never if it was not.
Time stop_of(const Json& result) {
  const Json::json_pointer at("/partial/stopped_at");
  if (!result.contains(at)) return never;
  if (!result[at].is_number() || result[at] <= 0 || result[at] > 1e9) {
    refuse("/partial/stopped_at", "is not an instant of the run (run the scenario again)");
  }
  return Time{from_seconds(result[at].get<double>())};
}

/// Runs each scenario again, and returns the exit status. `now` is complete only after exit_ok.
int repeat_runs(const Original& original, const std::string& scratch, Progress& progress,
                Repetition& now) {
  for (std::size_t i = 0; i < original.scenarios.size(); ++i) {
    const std::string folder = fmt::format("{}/{}", scratch, i);
    const bool whole = !original.results.runs[i].files.empty();
    const RunEnd end = run_into(original.scenarios[i], folder,
                                {.files = whole ? RunFiles::all : RunFiles::figures,
                                 .history = !original.results.runs[i].history.empty(),
                                 .until = stop_of(original.results.runs[i].result)},
                                progress);
    if (end.status > exit_unmet && end.partial.empty()) {
      return end.status == exit_interrupted ? exit_bad_input : end.status;
    }
    if (!all_written()) return exit_bad_input;
    now.runs.push_back(whole ? remains_in(folder) : Remains{read_result(folder), {}, {}});
  }
  return exit_ok;
}

/// Like repeat_runs(), but repeats trials with their original seeds.
int repeat_trials(const Original& original, std::int64_t jobs, const std::string& scratch,
                  Progress& progress, Repetition& now) {
  TrialOptions options;
  options.seeds = original.results.runs[0].trials["seeds"].get<std::vector<std::uint64_t>>();
  options.trials = static_cast<std::int64_t>(options.seeds.size());
  options.jobs = jobs;
  options.registry = original.registry;
  options.history = std::ranges::any_of(original.results.runs,
                                        [](const Remains& run) { return !run.history.empty(); });
  std::vector<const Scenario*> scenarios;
  std::vector<TrialFolders> places;
  for (std::size_t i = 0; i < original.scenarios.size(); ++i) {
    const std::string folder = fmt::format("{}/{}", scratch, i);
    scenarios.push_back(&original.scenarios[i]);
    places.push_back({folder + "/trials", original.results.runs[i].files.empty() ? "" : folder});
    prepare_folder(places[i].scratch);
  }
  TrialSets all = run_trials_of(scenarios, options, places, progress);
  if (all.status > exit_unmet) return all.status;
  for (std::size_t i = 0; i < all.sets.size(); ++i) {
    const std::string& folder = places[i].result;
    if (!folder.empty()) write_trials(all.sets[i], folder, progress);
    if (!all_written()) return exit_bad_input;
    now.runs.push_back(folder.empty() ? Remains{{}, all.sets[i].summary, {}} : remains_in(folder));
  }
  now.sets = std::move(all.sets);
  return exit_ok;
}

/// Returns the merged metrics of trials, without the details of how they were run.
Json figures_of_trials(Json trials) {
  for (const char* member : {"as_run", "engine", "facts", "findings", "page", "partial",
                             "precision", "warmup", "warmup_detection"}) {
    trials.erase(member);
  }
  if (const Json::json_pointer services("/first_trial/services"); trials.contains(services)) {
    for (Json& service : trials[services]) {
      if (!service.is_object()) continue;
      service.erase("notes");
      service.erase("assumes");
    }
  }
  return trials;
}

/// Compares two results, or two sets of trials. If this version writes more than is stored, or
/// words it differently, the digests and the engine's counters change too, and are left out.
Changes changes_in_figures(Json stored, Json now, bool new_defaults) {
  Changes all = changes_in_json(stored, now);
  const bool same_version = stored["faultline"] == now["faultline"];
  if (same_version && !new_defaults && all.added.empty() && !all.reworded) return all;
  for (const char* member : {"faultline", "digests", "engine"}) {
    stored.erase(member);
    now.erase(member);
  }
  return changes_in_json(stored, now);
}

/// The digests of its scenarios are compared with each one's trials.json.
Json figures_of_comparison(Json comparison) {
  for (Json& trials : comparison["scenarios"]) {
    trials = figures_of_trials(trials);
    trials.erase("faultline");
    trials.erase("digests");
  }
  return comparison;
}

}  // namespace

int repeat_original(const Original& original, std::int64_t jobs, const std::string& scratch,
                    Progress& progress, Repetition& now) {
  return original.results.runs[0].trials.is_null()
             ? repeat_runs(original, scratch, progress, now)
             : repeat_trials(original, jobs, scratch, progress, now);
}

std::vector<FileChanges> changes_in_run(const Remains& then, const Remains& now,
                                        bool new_defaults) {
  std::vector<FileChanges> all;
  if (!then.result.is_null()) {
    all.push_back({"result.json", changes_in_figures(reproducible_part(then.result),
                                                     reproducible_part(now.result), new_defaults)});
  }
  if (!then.history.empty()) {
    all.push_back({"history.jsonl", changes_in_history(then.history, now.history)});
  }
  for (const auto& [name, content] : then.files) {
    all.push_back({name, changes_in_series(content, now.files.at(name))});
  }
  if (!then.trials.is_null()) {
    all.push_back({"trials.json", changes_in_figures(figures_of_trials(then.trials),
                                                     figures_of_trials(now.trials), new_defaults)});
  }
  return all;
}

Changes changes_in_comparison(const Json& then, const Json& now) {
  return changes_in_json(figures_of_comparison(then), figures_of_comparison(now));
}

std::vector<std::string> defaults_added(const Json& stored, const Scenario& scenario) {
  std::vector<std::string> defaults = changes_in_json(stored, scenario.as_run).added;
  for (std::string& pointer : defaults) {
    pointer += "=" + shown_value(scenario.as_run[Json::json_pointer(pointer)]);
  }
  return defaults;
}

std::vector<std::string> metrics_compared_in(const Json& comparison) {
  std::vector<std::string> metrics = compared_metrics(true);
  const Json differences = comparison.value("differences", Json::array());
  std::erase_if(metrics, [&](const std::string& metric) {
    return std::none_of(differences.begin(), differences.end(), [&](const Json& difference) {
      return difference.is_object() && difference.value("metric", Json()) == metric;
    });
  });
  return metrics;
}

int reproduce_run_of_sweep(const std::string& path, std::uint64_t number, const Registry& registry,
                           Progress& progress, const SweepRunFound& found, Changes& changes) {
  const SweepPlan plan = load_plan(path, registry);
  if (number == 0) refuse(path, "is a sweep (choose one of its runs, for example --run 17)");
  const SQLite::Database tables =
      open_database(SweepFolder(path).tables_file(), SQLite::OPEN_READONLY);
  require_repeatable(begun_by(tables), path);
  SQLite::Statement ask = digests_in(tables);
  if (number > plan.tasks() || !rebind(ask, {number}).executeStep()) {
    refuse(fmt::format("--run {}", number),
           fmt::format("is not a finished run of {} (faultline query {} \"SELECT * FROM "
                       "runs\" lists them)",
                       path, shell_path(path)));
  }
  const SweepTask task = plan.task(number);
  found(plan, task, begun_by(tables));
  const ScratchFolder scratch;
  const SweepFolder again(scratch.path());
  std::filesystem::create_directory(again.tasks_folder());
  const auto work = [&] {
    carry_out(plan, task, again);
    return exit_ok;
  };
  if (const int status = in_child(work, progress); status != exit_ok) return status;
  const Trial trial = read_trial(again.task_file(number));
  if (trial.digest != ask.getColumn(0).getString()) {
    for (const auto& [metric, line] : changed_figures(tables, number, trial)) {
      changes.metrics.insert(metric);
      changes.lines.push_back(line);
    }
    // The digest covers new metrics, too: it compares only results of one version.
    if (changes.lines.empty() && begun_by(tables) == this_version()) {
      changes.lines.emplace_back("the metrics are the same, but other parts of the result differ");
    }
  }
  return exit_ok;
}

}  // namespace faultline
