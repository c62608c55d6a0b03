#include "tools/faultline/reproduce.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <set>
#include <sstream>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "models/catalog.hpp"
#include "sim/experiment/jobs/jobs.hpp"
#include "sim/experiment/sweep/executors/runner.hpp"
#include "sim/experiment/sweep/folder.hpp"
#include "sim/experiment/trials/comparison.hpp"
#include "sim/experiment/trials/trial_file.hpp"
#include "sim/run/result/digest.hpp"
#include "sim/run/result/write.hpp"
#include "sim/scenario/reader/reader.hpp"

#include "tools/faultline/changes.hpp"
#include "tools/faultline/compare.hpp"
#include "tools/faultline/refuse.hpp"
#include "tools/faultline/run_options.hpp"
#include "tools/faultline/terminal.hpp"
#include "tools/faultline/trials.hpp"

namespace faultline {
namespace {

namespace fs = std::filesystem;

std::string content_of(const std::string& path) {
  std::ifstream in(path, std::ios::binary);
  if (!in) refuse(path, "cannot be read (a result is reproduced from its whole folder)");
  std::ostringstream content;
  content << in.rdbuf();
  return content.str();
}

/// Asks for the digest of a run that ended well.
Statement digests_in(const Database& tables) {
  try {
    return tables.prepare("SELECT digest FROM runs WHERE run = ? AND status = 'done'");
  } catch (const DatabaseError&) {
    refuse(tables.path(), "says of no run what it came from (sweep anew with this version)");
  }
}

/// Runs one of a sweep's runs again and compares it with what the tables hold of it.
int reproduce_run_of_sweep(const std::string& path, std::uint64_t number) {
  const SweepPlan plan = load_plan(path);
  if (number == 0) refuse(path, "is a sweep (say which of its runs, as in --run 17)");
  const Database tables(SweepFolder(path).tables_file(), Database::Access::read);
  Statement ask = digests_in(tables);
  if (number > plan.tasks() || !ask.bind(1, number).step()) {
    refuse(fmt::format("--run {}", number),
           fmt::format("is no run of {} that has ended well (faultline query {} \"SELECT * FROM "
                       "runs\" lists them)",
                       path, path));
  }
  const SweepTask task = plan.task(number);
  fmt::print("{}, point {} ({}), trial {}\nmade by          faultline {}\n", plan.base().name,
             task.point, plan.words(task.point), task.trial, begun_by(tables));
  const ScratchFolder scratch;
  const SweepFolder again(scratch.path());
  fs::create_directory(again.tasks_folder());
  const auto work = [&] {
    carry_out(plan, task, again);
    return exit_ok;
  };
  if (const int status = in_child(work, {}); status != exit_ok) return status;
  const Trial trial = read_trial(again.task_file(number));
  Changes changes;
  if (trial.digest != ask.text(0)) {
    for (const auto& [metric, line] : changed_figures(tables, number, trial)) {
      changes.metrics.insert(metric);
      changes.lines.push_back(line);
    }
    // The digest covers new metrics, too: it compares only results of one version.
    if (changes.lines.empty() && begun_by(tables) == this_version()) {
      changes.lines.emplace_back("not in its figures, but in what else it says");
    }
  }
  return print_changes(fmt::format("run {}", number), changes) ? exit_ok : exit_unmet;
}

/// What a run has left, or several trials of it.
struct Remains {
  Json result;                               ///< result.json; null: trials were printed
  Json trials;                               ///< trials.json; null: it was run once
  std::map<std::string, std::string> files;  ///< what lies beside them, by name; none if printed
};

/// What came out of scenarios that were run together.
struct Results {
  std::vector<Remains> runs;  ///< one for each scenario
  Json comparison;            ///< comparison.json; null: nothing was compared
};

struct Original {
  std::vector<Scenario> scenarios;
  Results results;
  std::vector<Json> stored_scenarios{};  ///< without the defaults that have been added since
};

/// Whether all is there that is asked of a result, or of what trials say together.
bool says_what_it_came_from(const Json& result) {
  if (!result.is_object()) return false;
  const auto is_text = [&](const char* pointer) {
    const Json::json_pointer at(pointer);
    return result.contains(at) && result[at].is_string();
  };
  const auto is_seed = [](const Json& seed) { return seed.is_number_unsigned(); };
  const Json seeds = result.value("seeds", Json::array({result.value("seed", Json())}));
  return is_text("/faultline") && is_text("/scenario") && is_text("/engine/compiler") &&
         is_text("/digests/scenario") && result.value("services", Json()).is_object() &&
         seeds.is_array() && !seeds.empty() && std::all_of(seeds.begin(), seeds.end(), is_seed);
}

void require_origin(const Json& result, const std::string& path) {
  if (says_what_it_came_from(result)) return;
  refuse(path, "does not say what it came from (run the scenario again)");
}

/// The digest is of the scenario as it was stored: this version may fill in more defaults.
void add_scenario(Original& original, Scenario scenario, Json stored, const Json& result,
                  const std::string& path) {
  const Json& digest = result["digests"]["scenario"];
  if (digest != digest_of(stored.dump()) && digest != digest_of(scenario.as_run.dump())) {
    refuse(path,
           "is not the scenario that the result came from (it was changed since: run it instead)");
  }
  original.scenarios.push_back(std::move(scenario));
  original.stored_scenarios.push_back(std::move(stored));
}

Json json_in(const std::string& path) {
  Json json = Json::parse(content_of(path), nullptr, false);
  if (json.is_discarded()) refuse(path, "is not JSON (run again)");
  return json;
}

Remains remains_in(const std::string& folder) {
  Remains remains{read_result(folder), {}, {{"history.jsonl", ""}, {"timeseries.csv", ""}}};
  require_origin(remains.result, folder + "/result.json");
  if (const std::string path = folder + "/trials.json"; fs::exists(path)) {
    remains.trials = json_in(path);
    require_origin(remains.trials, path);
    remains.files["trials_timeseries.csv"];
  }
  for (auto& [name, content] : remains.files) content = content_of(folder + "/" + name);
  return remains;
}

/// Adds the run, or the trials, that a folder holds.
void add_folder(Original& original, const std::string& folder) {
  original.results.runs.push_back(remains_in(folder));
  RunOptions run;
  run.scenarios = {folder + "/scenario.json"};
  Scenario scenario = read_all(run).front();
  add_scenario(original, std::move(scenario),
               Json::parse(content_of(run.scenarios[0]), nullptr, false),
               original.results.runs.back().result, run.scenarios[0]);
}

Original run_in(const std::string& folder) {
  Original run;
  add_folder(run, folder);
  return run;
}

/// Trials are compared with trials, single runs with single runs.
void require_compared(const Original& original, const std::string& path) {
  const bool repeated = original.results.comparison.contains("differences");
  for (const Remains& run : original.results.runs) {
    if (run.trials.is_null() == repeated) {
      refuse(path, "does not hold what was compared (compare again)");
    }
  }
}

Original comparison_in(const std::string& folder) {
  const std::string path = folder + "/comparison.json";
  Original compared{{}, {{}, json_in(path)}};
  const Json& comparison = compared.results.comparison;
  const Json names = comparison.is_object() ? comparison.value("folders", Json()) : Json();
  for (const Json& name : names) {
    if (name.is_string()) add_folder(compared, folder + "/" + name.get<std::string>());
  }
  if (compared.scenarios.empty()) {
    refuse(path, "does not say which folders were compared (compare again)");
  }
  require_compared(compared, folder);
  return compared;
}

/// Adds a result that was printed, or what trials say together: the scenario is in it.
void add_printed(Original& original, Json result, const std::string& path) {
  require_origin(result, path);
  if (!result.contains("as_run")) {
    refuse(path,
           "holds no scenario to run again (name the whole folder that --out has written, or what "
           "--json prints)");
  }
  add_scenario(original,
               read_scenario(Document::parse(result["as_run"].dump(), path), catalog(), "."),
               result["as_run"], result, path);
  result.erase("as_run");
  Remains& remains = original.results.runs.emplace_back();
  Json& place = result.contains("seeds") ? remains.trials : remains.result;
  place = std::move(result);
}

/// What --json has printed: one run, several each by itself, or trials that were compared.
std::vector<Original> printed_runs(const Json& printed, const std::string& path) {
  std::vector<Original> all;
  if (printed.is_object() && !printed.value("scenarios", Json()).empty()) {
    all.push_back({{}, {{}, printed}});
    for (const Json& trials : printed["scenarios"]) add_printed(all[0], trials, path);
    require_compared(all[0], path);
  } else if (printed.is_array() && !printed.empty()) {
    for (const Json& result : printed) add_printed(all.emplace_back(), result, path);
  } else {
    add_printed(all.emplace_back(), printed, path);
  }
  return all;
}

/// A file that does not hold its scenario stands for the folder in which it was left.
std::vector<Original> runs_of_file(const fs::path& path) {
  const Json content = json_in(path);
  const std::string folder = path.has_parent_path() ? path.parent_path().string() : ".";
  const std::string name = path.filename();
  const bool holds_scenario = content.is_array() || content.contains("as_run") ||
                              content.contains(Json::json_pointer("/scenarios/0/as_run"));
  if (!holds_scenario && name == "comparison.json") return {comparison_in(folder)};
  if (!holds_scenario && (name == "result.json" || name == "trials.json") &&
      fs::exists(folder + "/scenario.json")) {
    return {run_in(folder)};
  }
  return printed_runs(content, path);
}

std::vector<Original> runs_at(const std::string& path) {
  std::error_code error;
  if (fs::is_regular_file(path, error)) return runs_of_file(path);
  if (fs::exists(path + "/comparison.json", error)) return {comparison_in(path)};
  std::set<std::string> below;  // several scenarios have a folder each
  for (const auto& entry : fs::directory_iterator(path, error)) {
    if (holds_result(entry.path())) below.insert(entry.path());
  }
  if (holds_result(path) || below.empty()) return {run_in(path)};
  std::vector<Original> all;
  for (const std::string& folder : below) all.push_back(run_in(folder));
  return all;
}

/// Runs each scenario again, once. The exit status; only ok leaves all results in `now`.
int repeat_runs(const Original& original, const std::string& scratch, Results& now) {
  std::vector<Json> results;
  for (std::size_t i = 0; i < original.scenarios.size(); ++i) {
    const std::string folder = fmt::format("{}/{}", scratch, i);
    const bool whole = !original.results.runs[i].files.empty();
    const int status =
        run_into(original.scenarios[i], folder, whole ? RunFiles::all : RunFiles::figures);
    if (status > exit_unmet) return status;
    if (!all_written()) return exit_bad_input;
    now.runs.push_back(whole ? remains_in(folder) : Remains{read_result(folder), {}, {}});
    results.push_back(now.runs.back().result);
  }
  const Json& comparison = original.results.comparison;
  if (!comparison.is_null()) {
    now.comparison = comparison_of(results, comparison.value("folders", Json()));
  }
  return exit_ok;
}

/// Those that a stored comparison has: with more of them, Holm's correction would be another.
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

/// The same for trials, with the seeds that they had.
int repeat_trials(const Original& original, std::int64_t jobs, const std::string& scratch,
                  Results& now) {
  RunOptions options;
  options.seeds = original.results.runs[0].trials["seeds"].get<std::vector<std::uint64_t>>();
  options.trials = options.seeds.size();
  options.jobs = jobs;
  std::vector<const Scenario*> scenarios;
  std::vector<TrialFolders> places;
  for (std::size_t i = 0; i < original.scenarios.size(); ++i) {
    const std::string folder = fmt::format("{}/{}", scratch, i);
    scenarios.push_back(&original.scenarios[i]);
    places.push_back({folder + "/trials", original.results.runs[i].files.empty() ? "" : folder});
    prepare_folder(places[i].scratch);
  }
  const TrialSets all = run_trials_of(scenarios, options, places);
  if (all.status > exit_unmet) return all.status;
  for (std::size_t i = 0; i < all.sets.size(); ++i) {
    const std::string& folder = places[i].result;
    if (!folder.empty()) write_trials(all.sets[i], folder);
    if (!all_written()) return exit_bad_input;
    now.runs.push_back(folder.empty() ? Remains{{}, all.sets[i].summary, {}} : remains_in(folder));
  }
  const Json& comparison = original.results.comparison;
  if (!comparison.is_null()) {
    now.comparison = comparison_of(scenarios, all.sets, comparison.value("folders", Json()),
                                   metrics_compared_in(comparison));
  }
  return exit_ok;
}

/// What trials say together, without how they came about.
Json figures_of_trials(Json trials) {
  for (const char* member : {"as_run", "engine", "precision", "warmup", "warmup_detection"}) {
    trials.erase(member);
  }
  return trials;
}

/// Of a result or of trials. If this version writes more than is stored, digests and the engine's
/// own counters have changed with that, and are left out.
Changes changes_in_figures(Json stored, Json now, bool new_defaults) {
  const Changes all = changes_in_json(stored, now);
  const bool same_version = stored["faultline"] == now["faultline"];
  if (same_version && !new_defaults && all.added.empty()) return all;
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

/// "/workloads/w/client=failover" for each default that the stored scenario does not have.
std::vector<std::string> defaults_added(const Json& stored, const Scenario& scenario) {
  std::vector<std::string> defaults = changes_in_json(stored, scenario.as_run).added;
  for (std::string& pointer : defaults) {
    pointer += "=" + shown_value(scenario.as_run[Json::json_pointer(pointer)]);
  }
  return defaults;
}

void say_what_made(const Json& result) {
  const auto made_by = [](const Json& version_then, const Json& compiler_then) {
    return fmt::format("faultline {}, {}", version_then.get<std::string>(),
                       compiler_then.get<std::string>());
  };
  const std::string then = made_by(result["faultline"], result["engine"]["compiler"]);
  const std::string now = made_by(version, compiler);
  const Json& seed = result.contains("seeds") ? result["seeds"][0] : result["seed"];
  fmt::print("{}, seed {}\nmade by          {}\n", result["scenario"].get<std::string>(),
             seed.get<std::uint64_t>(), then);
  if (now != then) fmt::print("now              {}\n", now);
}

/// Says how all that a run has left fares; whether it is the same.
bool report(const Scenario& scenario, const Json& stored_scenario, const Remains& then,
            const Remains& now) {
  say_what_made(then.result.is_null() ? then.trials : then.result);
  const std::vector<std::string> defaults = defaults_added(stored_scenario, scenario);
  if (!defaults.empty()) {
    fmt::print("settings added since, at their defaults:\n{}", terminal::filled(defaults, ", "));
  }
  bool same = true;
  if (!then.result.is_null()) {
    same &= print_changes("result.json",
                          changes_in_figures(reproducible_part(then.result),
                                             reproducible_part(now.result), !defaults.empty()));
  }
  for (const auto& [name, content] : then.files) {
    const auto changes_in = name.ends_with(".csv") ? changes_in_series : changes_in_history;
    same &= print_changes(name, changes_in(content, now.files.at(name)));
  }
  if (!then.trials.is_null()) {
    same &= print_changes("trials.json",
                          changes_in_figures(figures_of_trials(then.trials),
                                             figures_of_trials(now.trials), !defaults.empty()));
    fmt::print("{} trials were run again{}\n", then.trials["seeds"].size(),
               then.files.empty() ? "" : "; the files without \"trials\" are of the first");
  }
  if (!same && scenario.as_run.contains("folder")) {
    fmt::print("the scenario reads files below {}: they may have changed\n",
               scenario.as_run["folder"].get<std::string>());
  }
  return same;
}

int reproduce(const Original& original, std::int64_t jobs) {
  const ScratchFolder scratch;
  const Results& then = original.results;
  Results now;
  const int status = then.runs[0].trials.is_null()
                         ? repeat_runs(original, scratch.path(), now)
                         : repeat_trials(original, jobs, scratch.path(), now);
  if (status != exit_ok) return status;
  bool same = true;
  for (std::size_t i = 0; i < then.runs.size(); ++i) {
    if (i > 0) fmt::print("\n");
    same &= report(original.scenarios[i], original.stored_scenarios[i], then.runs[i], now.runs[i]);
  }
  if (!then.comparison.is_null()) {
    fmt::print("\n");
    same &=
        print_changes("comparison.json", changes_in_json(figures_of_comparison(then.comparison),
                                                         figures_of_comparison(now.comparison)));
  }
  return same ? exit_ok : exit_unmet;
}

}  // namespace

void add_reproduce_options(CLI::App& command, ReproduceOptions& options) {
  command
      .add_option("RESULT", options.result,
                  "a folder of results, of a comparison or of a sweep, or what --json has printed")
      ->required();
  command.add_option("--run", options.run, "which run of a sweep (1, 2, ...)");
  command.add_option("-j,--jobs", options.jobs, "trials at the same time")->capture_default_str();
  command.footer(
      "exit status: 0 the same figures, 1 something differs, 2 bad input\n"
      "example: faultline reproduce result\n"
      "         faultline reproduce sweep --run 17");
}

int reproduce_command(const ReproduceOptions& options) {
  if (SweepFolder(options.result).holds_sweep()) {
    return reproduce_run_of_sweep(options.result, options.run);
  }
  if (options.run != 0) refuse("--run", "is of a sweep, and this is none");
  check_jobs(options.jobs);
  int status = exit_ok;
  for (const Original& original : runs_at(options.result)) {
    status = std::max(status, reproduce(original, options.jobs));
    if (status > exit_unmet) break;
  }
  return status;
}

}  // namespace faultline
