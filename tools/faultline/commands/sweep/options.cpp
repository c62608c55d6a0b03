#include "tools/faultline/commands/sweep/options.hpp"

#include <iostream>
#include <ranges>
#include <set>

#include <CLI/CLI.hpp>
#include <fmt/format.h>
#include <unistd.h>

#include "models/catalog.hpp"
#include "sim/core/sandbox.hpp"
#include "sim/experiment/refuse.hpp"
#include "sim/experiment/sweep/executors/runner.hpp"
#include "sim/experiment/sweep/points.hpp"
#include "sim/experiment/trials/resamples.hpp"
#include "sim/scenario/json/overlay.hpp"

#include "tools/faultline/commands/plugins.hpp"
#include "tools/faultline/commands/run_options.hpp"
#include "tools/faultline/help/help.hpp"
#include "tools/faultline/terminal/console.hpp"
#include "tools/faultline/what_if/axes.hpp"
#include "tools/faultline/what_if/grid.hpp"
#include "tools/faultline/what_if/names.hpp"

namespace faultline {
namespace {

constexpr std::uint64_t many_runs = 10'000;       // above that, nobody minds being asked
constexpr std::int64_t most_workers = 1'000'000;  // more cores than any cluster has

void put_axes(Document& document, SweepOptions& options) {
  document.set("/sweep/vary", "{}");  // instead of the scenario's own
  options.axis_keys.clear();
  for (const std::string& each : options.vary) {
    try {
      const what_if::NamedAxis axis(each);
      const std::string key =
          what_if::axis_key(document.root(), axis.name, what_if::subject_of(options.scenario));
      if (std::ranges::count(options.axis_keys, key) > 0) throw BadValue("is varied twice");
      options.axis_keys.push_back(key);
      document.set(pointer_to("/sweep/vary", key), axis.values.dump());
    } catch (const BadValue& error) {
      refuse("--vary " + each, error.what());
    }
  }
}

/// The overrides with which `run` simulates a point.
std::vector<std::string> overrides_at(std::uint64_t point, const SweepPlan& plan,
                                      const SweepOptions& options) {
  std::vector<std::string> overrides = options.overrides;
  const std::vector<Json> values = plan.values(point);
  for (std::size_t i = 0; i < values.size(); ++i) {
    if (!plan.varies(i, values)) continue;
    const std::string name = what_if::NamedAxis(options.vary[i]).name;
    std::erase_if(overrides, [&](const auto& each) { return each.starts_with(name + "="); });
    overrides.push_back(what_if::override_of(name, values[i]));
  }
  return overrides;
}

/// Whether an axis may mean more than its JSON pointer: RF may count in each region, a setting of a
/// chain may displace a default, and the shards of a table follow from its partitions.
bool has_derived_settings(const SweepPlan& plan, const SweepOptions& options) {
  const auto is_factor = [](const std::string& axis) {
    return what_if::names_replication_factor(what_if::NamedAxis(axis).name);
  };
  if (plan.base().topology.regions.size() > 1 && std::ranges::any_of(options.vary, is_factor))
    return true;
  return !what_if::names_file(options.scenario) &&
         (!what_if::chain_of(options.scenario).empty() ||
          plan.json().contains(Json::json_pointer("/scenario/services/db/partitions")));
}

/// Where values at JSON pointers make no scenario, as with crash=1 or load=2k, this writes the
/// point out as `run` and `plot` would. All such points share one schedule of faults.
void write_out_points(SweepPlan& plan, const SweepOptions& options, bool quiet) {
  const auto is_pointer = [](const std::string& axis) { return axis.starts_with('/'); };
  if (plan.points() > SweepPlan::max_written_points ||
      std::ranges::all_of(options.vary, is_pointer))
    return;
  const bool writes_all = has_derived_settings(plan, options);
  what_if::Grid grid;
  std::vector<std::uint64_t> points;
  for (std::uint64_t point = 1; point <= plan.points(); ++point) {
    try {
      if (!writes_all) {
        plan.scenario(point);
        continue;
      }
    } catch (const BadInput& error) {
      plan.reject(point, error.problems().front().message);
    }
    grid.add(options.scenario, overrides_at(points.emplace_back(point), plan, options));
  }
  grid.finish(options.seed, nullptr);
  for (const auto& [point, cell] : std::views::zip(points, grid.cells)) {
    if (!cell.problems.empty()) {
      plan.reject(point, cell.problems.front().message);
      continue;
    }
    const what_if::Question& question = cell.question.value();
    plan.write_out(point, question.document().root());
    if (!quiet && grid.timer() > 0 && point == points.back())
      say_assumptions(options.scenario, question.assumptions(),
                      ("assumes, with " + plan.words(point)).c_str());
  }
}

std::string span_in_words(double seconds) {
  constexpr std::pair<double, const char*> units[] = {
      {365.25 * 86400, "years"}, {86400, "days"}, {3600, "hours"}, {60, "minutes"}};
  for (const auto& [length, name] : units) {
    if (seconds >= 2 * length) return fmt::format("{:.0f} {}", seconds / length, name);
  }
  return fmt::format("{:.0f} seconds", seconds);
}

std::string in_groups(std::uint64_t number) {
  std::string text = std::to_string(number);
  for (std::size_t i = text.size(); i > 3; i -= 3) text.insert(i - 3, ",");
  return text;
}

}  // namespace

void add_varying_options(CLI::App& command, SweepOptions& options) {
  command.add_option("SCENARIO", options.scenario, scenario_help);
  command
      .add_option(
          "--vary", options.vary,
          "a setting or option, and its values: 1..3, 1..9 step 2, 10ms..100ms step 10ms, a,b,c or "
          "[JSON, JSON] (repeatable; replaces the scenario's own sweep)")
      ->type_name("NAME=VALUES")
      ->take_all()
      ->allow_extra_args(false);
  add_override_options(command, options.overrides, options.seed);
  command.add_option("-j,--jobs", options.jobs, "parallel runs")
      ->capture_default_str()
      ->each([&](const std::string&) { options.jobs_given = true; });
  complete_with(command
                    .add_option("--executor", options.executor.name,
                                "local, slurm or mpi; -j then counts processes, array tasks (else "
                                "one for each run) or ranks (else one for each slot)")
                    ->type_name("NAME")
                    ->default_str("local"),
                {"local", "slurm", "mpi"});
  command
      .add_option("--executor-options", options.executor.words,
                  "extra options for sbatch or mpirun, quoted as in a shell")
      ->type_name("WORDS");
  command.add_option("--out", options.out, "write results into this folder")->type_name("DIR");
  command.add_flag("--skip-invalid", options.skip_invalid,
                   "skip points that are not valid scenarios (such as R > N)");
  command.add_flag("--yes", options.yes, "do not ask before starting more than 10,000 runs");
  command.add_flag("--resume", options.resume,
                   "continue the sweep in --out, if there is one; --executor and -j default to "
                   "their earlier values");
}

Problem of_option(Problem problem, const SweepOptions& options) {
  for (std::size_t i = 0; i < options.axis_keys.size(); ++i) {
    const std::string pointer = pointer_to("/sweep/vary", options.axis_keys[i]);
    if (problem.pointer == pointer || problem.pointer.starts_with(pointer + "/")) {
      return {"--vary " + options.vary[i], 0, 0, "", problem.message};
    }
  }
  if (problem.pointer == "/sweep/plan" && !options.plan.empty()) problem.file = "--plan";
  if (problem.pointer == "/sweep/points" && options.points) problem.file = "--points";
  if (problem.pointer == "/sweep/trials" && options.trials) problem.file = "--trials";
  return problem;
}

namespace {

/// Puts into a scenario what the options say of it.
void apply_options(Document& document, SweepOptions& options) {
  if (!options.vary.empty()) put_axes(document, options);
  if (!options.plan.empty()) document.set("/sweep/plan", Json(options.plan).dump());
  if (options.points) document.set("/sweep/points", std::to_string(*options.points));
  if (options.trials) document.set("/sweep/trials", std::to_string(*options.trials));
}

/// The plan of `document`, whose paths are relative to `folder`, with what the options change.
SweepPlan plan_from(Document document, const std::string& folder, SweepOptions& options) {
  try {
    apply_options(document, options);
    if (has_resamples(document.root())) {
      console().warn(resamples_unused);
      document.erase("", resamples_key);
    }
    SweepPlan plan(document, registry(), folder);
    if (options.points && plan.settings().plan != SweepPlanKind::latin_hypercube) {
      refuse(fmt::format("--points {}", *options.points),
             "applies only to a Latin hypercube (add --plan latin_hypercube)");
    }
    return plan;
  } catch (const BadInput& error) {
    std::vector<Problem> problems;
    for (const Problem& each : error.problems()) problems.push_back(of_option(each, options));
    throw BadInput(std::move(problems));
  }
}

}  // namespace

SweepPlan plan_of(SweepOptions& options, bool quiet) {
  if (options.scenario.empty()) refuse("SCENARIO", "is missing (name a scenario file)");
  Document scenario = scenario_named(options.scenario, options.overrides, options.seed,
                                     quiet ? nullptr : "assumes, where nothing is varied");
  const auto is_shards = [](const std::string& axis) {
    return axis.find("shards=") != std::string::npos;
  };
  if (!what_if::names_file(options.scenario) && std::ranges::any_of(options.vary, is_shards))
    what_if::dedicate_hosts(scenario, true);
  SweepPlan plan = plan_from(std::move(scenario), folder_of_scenario(options.scenario), options);
  Json typed;
  for (std::size_t i = 0; i < options.vary.size(); ++i)
    typed[options.axis_keys[i]] = what_if::NamedAxis(options.vary[i]).name;
  plan.set_typed_names(std::move(typed));
  write_out_points(plan, options, quiet);
  return plan;
}

SweepPlan plan_as_begun(SweepOptions& options) {
  const SweepPlan begun = load_plan(options.out, registry());
  const Json file = begun.json();
  const std::string place = SweepFolder(options.out).plan_file();
  what_if::Question question(place, options.overrides, {},
                             Document::parse(file["scenario"].dump(), place));
  question.finish(question.timer(), options.seed);
  SweepPlan plan = plan_from(question.document(), file["folder"].get<std::string>(), options);
  plan.set_question(begun.question());
  plan.set_typed_names(begun.typed_names());
  plan.take_warmup(begun);
  plan.take_written_points(begun);
  return plan;
}

int settle_points(SweepPlan& plan, const SweepOptions& options, std::set<std::uint64_t>& left_out) {
  const PointChecks checks{options.scenario, options.skip_invalid,
                           [&](Problem problem) { return of_option(std::move(problem), options); }};
  return settle_points(plan, options, checks, registry(), console(), left_out);
}

void ask_whether_so_many(const SweepPlan& plan, const SweepOptions& options, std::uint64_t trials) {
  const std::uint64_t runs = plan.points() * trials;
  if (runs <= many_runs || options.yes) return;
  std::string words =
      fmt::format("{} points with {} {} each are {} runs", in_groups(plan.points()),
                  in_groups(trials), trials == 1 ? "trial" : "trials", in_groups(runs));
  if (const auto seconds = seconds_of_run(plan.base(), console())) {
    const double all = *seconds * static_cast<double>(runs);
    words +=
        fmt::format(", about {} with {} {}", span_in_words(all / static_cast<double>(options.jobs)),
                    options.jobs, options.jobs == 1 ? "job" : "jobs");
  }
  const std::string remedy =
      "--yes starts them anyway; larger steps or --plan latin_hypercube --points 200 need fewer";
  if (isatty(STDIN_FILENO) == 0) refuse(options.scenario, words + " (" + remedy + ")");
  fmt::print(stderr, "{}\n({})\nStart? [y/N] ", words, remedy);
  std::fflush(stderr);
  std::string answer;
  std::getline(std::cin, answer);
  if (answer != "y" && answer != "yes") refuse(options.scenario, "not started");
}

std::unique_ptr<Executor> executor_of(SweepOptions& options) {
  if (options.resume) recall_executor(options);
  if (options.executor.name.empty()) options.executor.name = "local";
  ExecutorOptions wanted = options.executor;
  if (wanted.name == "local") {
    check_jobs(options.jobs);
  } else {
    check_range("--jobs", options.jobs, most_workers);
  }
  if (options.jobs_given) wanted.workers = static_cast<std::uint64_t>(options.jobs);
  wanted.plugins = loaded_plugins();
  return find_executor(wanted, options.out, console());
}

}  // namespace faultline
