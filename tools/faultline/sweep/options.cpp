#include "tools/faultline/sweep/options.hpp"

#include <filesystem>
#include <fstream>
#include <iostream>
#include <set>

#include <CLI/CLI.hpp>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include "models/catalog.hpp"
#include "sim/experiment/jobs/jobs.hpp"
#include "sim/experiment/sweep/executors/runner.hpp"

#include "tools/faultline/plugins.hpp"
#include "tools/faultline/refuse.hpp"
#include "tools/faultline/run_options.hpp"

namespace faultline {
namespace {

constexpr std::uint64_t many_runs = 10'000;       // above that, nobody minds being asked
constexpr std::int64_t most_workers = 1'000'000;  // more cores than any cluster has

void put_axes(Document& document, const std::vector<std::string>& vary) {
  document.set("/sweep/vary", "{}");  // instead of the scenario's own
  std::set<std::string> known;
  for (const std::string& each : vary) {
    const std::size_t equals = each.find('=');
    if (equals == std::string::npos) {
      refuse("--vary " + each, "no values (as in --vary /services/store/read_quorum=1..3)");
    }
    const std::string pointer = each.substr(0, equals);
    if (!known.insert(pointer).second) refuse("--vary " + each, "is varied twice");
    try {
      const Json values = axis_values(each.substr(equals + 1));
      Axis(pointer, values);  // so that what is wrong is said of the option
      document.set(pointer_to("/sweep/vary", pointer), values.dump());
    } catch (const BadValue& error) {
      refuse("--vary " + each, error.what());
    }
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
  command.add_option("SCENARIO", options.scenario, "a scenario file");
  command
      .add_option("--vary", options.vary,
                  "what to vary, instead of what the scenario says: /json/pointer=1..3, "
                  "=1..9 step 2, =10ms..100ms step 10ms, =a,b,c or =[JSON, JSON]")
      ->type_name("/POINTER=VALUES")
      ->take_all()
      ->allow_extra_args(false);
  add_override_options(command, options.overrides, options.seed);
  command.add_option("-j,--jobs", options.jobs, "runs at the same time")
      ->capture_default_str()
      ->each([&](const std::string&) { options.jobs_given = true; });
  command
      .add_option("--executor", options.executor.name,
                  "where: local (-j processes), slurm (a job array of -j tasks; as many as runs, "
                  "unless told otherwise) or mpi (-j ranks; as many as slots)")
      ->default_str("local");
  command.add_option("--executor-options", options.executor.words,
                     "for sbatch or mpirun, quoted as in a shell");
  command.add_option("--out", options.out, "folder for results; runs can go on there");
  command.add_flag("--skip-invalid", options.skip_invalid,
                   "leaves out points that are no valid scenario (such as R > N)");
  command.add_flag("--yes", options.yes, "starts even very many runs without asking");
  command.add_flag("--resume", options.resume,
                   "goes on with what --out holds, if it holds anything; where and with -j as many "
                   "as before, unless told otherwise");
}

Problem of_option(Problem problem, const SweepOptions& options) {
  for (const std::string& each : options.vary) {
    const std::string pointer = pointer_to("/sweep/vary", each.substr(0, each.find('=')));
    if (problem.pointer == pointer || problem.pointer.starts_with(pointer + "/")) {
      return {"--vary " + each, 0, 0, "", problem.message};
    }
  }
  if (problem.pointer == "/sweep/plan" && !options.plan.empty()) problem.file = "--plan";
  if (problem.pointer == "/sweep/points" && options.points) problem.file = "--points";
  if (problem.pointer == "/sweep/trials" && options.trials) problem.file = "--trials";
  return problem;
}

namespace {

/// Puts into a scenario what the options say of it.
void apply_options(Document& document, const SweepOptions& options) {
  apply_overrides(document, options.overrides, options.seed);
  if (!options.vary.empty()) put_axes(document, options.vary);
  if (!options.plan.empty()) document.set("/sweep/plan", Json(options.plan).dump());
  if (options.points) document.set("/sweep/points", std::to_string(*options.points));
  if (options.trials) document.set("/sweep/trials", std::to_string(*options.trials));
}

/// The plan of `document`, whose paths are relative to `folder`, with what the options change.
SweepPlan plan_from(Document document, const std::string& folder, const SweepOptions& options) {
  try {
    apply_options(document, options);
    SweepPlan plan(document, catalog(), folder);
    if (options.points && plan.settings().plan != SweepPlanKind::latin_hypercube) {
      refuse(fmt::format("--points {}", *options.points),
             "is for a Latin hypercube alone (add --plan latin_hypercube)");
    }
    return plan;
  } catch (const BadInput& error) {
    std::vector<Problem> problems;
    for (const Problem& each : error.problems()) problems.push_back(of_option(each, options));
    throw BadInput(std::move(problems));
  }
}

}  // namespace

SweepPlan plan_of(const SweepOptions& options) {
  if (options.scenario.empty()) refuse("SCENARIO", "is missing (name a scenario file)");
  const std::string folder = std::filesystem::path(options.scenario).parent_path();
  return plan_from(Document::read(options.scenario), folder.empty() ? "." : folder, options);
}

SweepPlan plan_as_begun(const SweepOptions& options) {
  const SweepPlan begun = load_plan(options.out);
  const Json file = begun.json();
  const std::string place = SweepFolder(options.out).plan_file();
  SweepPlan plan = plan_from(Document::parse(file["scenario"].dump(), place),
                             file["folder"].get<std::string>(), options);
  plan.set_question(begun.question());
  plan.take_warmup(begun);
  return plan;
}

void ask_whether_so_many(const SweepPlan& plan, const SweepOptions& options, std::uint64_t trials) {
  const std::uint64_t runs = plan.points() * trials;
  if (runs <= many_runs || options.yes) return;
  std::string words =
      fmt::format("{} points with {} {} each are {} runs", in_groups(plan.points()),
                  in_groups(trials), trials == 1 ? "trial" : "trials", in_groups(runs));
  if (const auto seconds = seconds_of_run(plan.base())) {
    const double all = *seconds * static_cast<double>(runs);
    words +=
        fmt::format(", about {} with {} {}", span_in_words(all / static_cast<double>(options.jobs)),
                    options.jobs, options.jobs == 1 ? "job" : "jobs");
  }
  const std::string remedy =
      "--yes starts them all the same; larger steps, or --plan latin_hypercube --points 200, take "
      "less";
  if (isatty(STDIN_FILENO) == 0) refuse(options.scenario, words + " (" + remedy + ")");
  fmt::print(stderr, "{}\n({})\nStart? [y/N] ", words, remedy);
  std::fflush(stderr);
  std::string answer;
  std::getline(std::cin, answer);
  if (answer != "y" && answer != "yes") refuse(options.scenario, "not started");
}

namespace {

constexpr const char* executor_name = "executor.json";

std::string executor_file(const SweepFolder& folder) {
  return folder.tasks_folder() + "/" + executor_name;
}

/// What the options leave open is as they said before.
void recall_executor(SweepOptions& options) {
  const std::string path = executor_file(SweepFolder(options.out));
  struct stat file {};
  // What somebody else has written there would be a command that nobody here has chosen.
  if (stat(path.c_str(), &file) != 0 || file.st_uid != geteuid()) return;
  Json before = Json::parse(std::ifstream(path), nullptr, false);
  // A power failure may have cut it short, and no result depends on it.
  if (!before.is_object() || !before["executor"].is_string() || !before["options"].is_string())
    return;
  const auto name = before.value("executor", "local");
  if (!options.executor.name.empty() && options.executor.name != name) return;
  options.executor.name = name;
  if (options.executor.words.empty()) options.executor.words = before.value("options", "");
  if (options.jobs_given || !before["jobs"].is_number_integer()) return;
  options.jobs = before.value("jobs", options.jobs);
  options.jobs_given = true;
}

}  // namespace

void note_executor(const SweepOptions& options, const SweepFolder& folder) {
  Json now = {{"executor", options.executor.name}, {"options", options.executor.words}};
  if (options.jobs_given) now["jobs"] = options.jobs;
  folder.write_task_file(executor_name, [&](std::ostream& out) { out << now; });
}

void forget_executor(const SweepFolder& folder) {
  std::error_code error;
  std::filesystem::remove(executor_file(folder), error);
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
  return find_executor(wanted, options.out);
}

}  // namespace faultline
