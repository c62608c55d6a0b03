#include "tools/faultline/commands/compare.hpp"

#include <algorithm>
#include <deque>
#include <filesystem>
#include <iostream>
#include <map>
#include <optional>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/experiment/jobs/interrupt.hpp"
#include "sim/experiment/jobs/jobs.hpp"
#include "sim/experiment/refuse.hpp"
#include "sim/experiment/trials/comparison.hpp"
#include "sim/experiment/trials/pilots.hpp"
#include "sim/findings/comparison.hpp"
#include "sim/run/result/caveats.hpp"
#include "sim/run/result/manifest.hpp"
#include "sim/run/result/write.hpp"
#include "sim/summary/look_up.hpp"
#include "sim/summary/read.hpp"

#include "tools/faultline/commands/drawing.hpp"
#include "tools/faultline/commands/page_file.hpp"
#include "tools/faultline/commands/resilience.hpp"
#include "tools/faultline/commands/trials.hpp"
#include "tools/faultline/screens/comparison_summary.hpp"
#include "tools/faultline/screens/extrapolation_summary.hpp"
#include "tools/faultline/screens/summary.hpp"
#include "tools/faultline/screens/trial_summary.hpp"
#include "tools/faultline/terminal/console.hpp"
#include "tools/faultline/what_if/question.hpp"

namespace faultline {
namespace {

/// Marks the runs that are extrapolated.
std::string extrapolations_of(const Json& names, const Json& results) {
  std::string text;
  for (std::size_t i = 0; i < results.size(); ++i) {
    const Json& scaled = member_at(results[i], {"extrapolation"});
    text += extrapolation_line(scaled, names[i].get<std::string>() + ": ");
    text += overload_line(scaled) + extrapolation_caveats(scaled);
  }
  return text;
}

/// The folder of each scenario below that of the comparison, in its order.
Json names_of(const std::vector<std::string>& folders) {
  Json names = Json::array();
  for (const std::string& folder : folders) {
    names.push_back(std::filesystem::path(folder).filename().string());
  }
  return names;
}

/// As the user typed them. A file, or a name that is given twice, has the name of its folder.
Json typed_names(const RunOptions& options, Json folders) {
  for (std::size_t i = 0; i < folders.size(); ++i) {
    const std::string& word = options.scenarios[i];
    if (!what_if::names_file(word) && std::ranges::count(options.scenarios, word) == 1)
      folders[i] = word;
  }
  return folders;
}

/// Scenarios of one name are told apart by their folders, in all that is said and written of them.
void tell_apart(std::vector<Scenario>& scenarios, const Json& folders) {
  std::map<std::string, std::size_t> bearers;
  for (const Scenario& scenario : scenarios) ++bearers[scenario.name];
  for (std::size_t i = 0; i < scenarios.size(); ++i) {
    Scenario& scenario = scenarios[i];
    if (bearers[scenario.name] == 1) continue;
    scenario.name = fmt::format("{} ({})", scenario.name, folders[i].get<std::string>());
    scenario.as_run["name"] = scenario.name;
  }
}

void write_comparison(const std::string& out, const Json& comparison) {
  try_to_write([&] { write_json(Manifest(out).claim("comparison.json"), comparison); }, console());
}

/// What the table of single runs does not show.
std::string caveats_of_run(const Json& result, bool verbose) {
  const auto scenario = result["scenario"].get<std::string>();
  std::string text = verbose ? large_run_line(result, scenario + ": ") : "";
  for (const auto& [name, workload] : result["workloads"].items()) {
    if (workload["ended_early"] == true) text += cut_short_line(name, "in " + scenario);
  }
  return text;
}

/// Shows the runs of an interrupted comparison that are not compared. With --json, standard output
/// has one document: these runs only if there is `no_comparison`.
void show_uncompared(const RunOptions& options, const std::vector<std::string>& folders,
                     bool no_comparison) {
  if (folders.empty()) return;
  Json results = Json::array();
  for (const std::string& folder : folders) {
    results.push_back(read_result(folder));
    if (!options.json) fmt::print("{}\n", run_summary(results.back()));
  }
  if (options.json && no_comparison) print_json(results);
  if (options.out.empty()) return;
  const bool drawn = !options.no_report && draw_report(folders, console());
  for (const std::string& folder : folders) {
    if (!options.json)
      fmt::print("{} {}/{}\n", drawn ? "report" : "results", folder,
                 drawn ? "report.html" : "result.json");
  }
}

/// Each scenario once.
int compare_single_runs(const RunOptions& options, const std::vector<Scenario>& scenarios,
                        const std::vector<summary::Names>& assumed) {
  std::optional<ScratchFolder> scratch;
  if (options.out.empty()) scratch.emplace();
  const std::string out = scratch ? scratch->path() : options.out;
  auto folders = folders_for(options, out, true);
  const HeldFolder held(out);
  int status = exit_ok;
  std::vector<Json> results;
  std::string partial;
  for (std::size_t i = 0; i < scenarios.size() && !interrupted(); ++i) {
    const RunEnd one = run_into(scenarios[i], folders[i], options.files(), console(),
                                !options.no_history, never, {}, !options.no_reruns,
                                options.with_mechanisms ? Mechanisms::always : Mechanisms::none);
    partial = one.partial;
    if (one.status == exit_interrupted) break;
    if (one.status > exit_unmet) return one.status;
    status = std::max(status, one.status);
    results.push_back(read_result(folders[i]));
  }
  if (results.size() < scenarios.size()) {
    console().warn(fmt::format("{} of {} scenarios had finished; only finished runs are compared",
                               results.size(), scenarios.size()));
    folders.resize(results.size());
    std::vector<std::string> apart = results.size() < 2 ? folders : std::vector<std::string>();
    if (!partial.empty()) apart.push_back(partial);
    show_uncompared(options, apart, results.size() < 2);
    if (results.size() < 2) return exit_interrupted;
  }
  Json summary = comparison_of(results, names_of(folders));
  summary["names"] = typed_names(options, summary["folders"]);
  if (!scratch) write_comparison(out, summary);
  if (options.json) {
    for (std::size_t i = 0; i < results.size(); ++i)
      (results[i] = with_page(results[i]))["as_run"] = scenarios[i].as_run;
    print_json(results);
  } else {
    std::vector<summary::ComparedRun> runs;
    std::vector<Json> as_run;
    std::string caveats =
        options.verbose ? fmt::format("seed {}, one trial each\n", *options.seed) : "";
    for (std::size_t i = 0; i < results.size(); ++i) {
      runs.push_back({summary["names"][i], summary::read_summary(results[i])});
      as_run.push_back(scenarios[i].as_run);
      caveats += caveats_of_run(results[i], options.verbose);
    }
    fmt::print("{}{}{}{}",
               options.verbose ? findings_text(findings::compare_runs(runs).findings, true) + "\n" +
                                     comparison_table(runs, summary::differing_settings(as_run))
                               : comparison_screen(runs, assumed),
               extrapolations_of(summary["names"], results), caveats,
               unmet_lines(summary["unmet"]));
    std::cout.flush();
  }
  if (scratch || options.no_report) return status;
  const bool drawn = draw_comparison(out, folders, console());
  if (drawn && !options.json) fmt::print("report {}/report.html\n", out);
  return status;
}

/// The trials of all scenarios, gathered side by side.
int compare_trials_of(const RunOptions& options, const std::vector<Scenario>& scenarios) {
  std::vector<std::string> folders(scenarios.size());
  std::optional<HeldFolder> held;
  if (!options.out.empty()) {
    held.emplace(options.out);
    folders = folders_for(options, options.out, true);
    for (const std::string& folder : folders) prepare_folder(folder);
  }
  std::deque<ScratchFolder> scratch;  // latencies are read from there to the end
  std::vector<const Scenario*> all;
  std::vector<TrialFolders> places;
  for (std::size_t i = 0; i < scenarios.size(); ++i) {
    scratch.emplace_back();
    all.push_back(&scenarios[i]);
    places.push_back({scratch.back().path(), folders[i]});
  }
  // As many of each, also where one is precise sooner: differences are those of pairs.
  const auto [sets, status] = run_trials_of(all, trial_options(options), places, console());
  if (sets.empty()) return status;
  const bool with_faults = std::any_of(scenarios.begin(), scenarios.end(),
                                       [](const Scenario& each) { return !each.faults.empty(); });
  Json result = comparison_of(all, sets, names_of(folders_for(options, "", true)),
                              compared_metrics(with_faults));
  result["names"] = typed_names(options, result["folders"]);
  scratch.clear();  // what is to be written may need the room
  if (!options.out.empty()) {
    write_comparison(options.out, result);
    for (std::size_t i = 0; i < sets.size(); ++i) write_trials(sets[i], folders[i], console());
  }
  if (options.json) {
    for (std::size_t i = 0; i < sets.size(); ++i) {
      result["scenarios"][i] = with_scenario(with_page(sets[i].summary), scenarios[i]);
    }
    print_json(result);
  } else {
    std::vector<summary::ComparedRun> runs;
    for (std::size_t i = 0; i < sets.size(); ++i) {
      runs.push_back({result["names"][i], summary::read_summary(sets[i].summary),
                      summary::differences_of_run(result, i)});
    }
    fmt::print("{}{}", partial_trials_line(sets.front().summary),
               extrapolations_of(result["names"], result["scenarios"]));
    fmt::print("{}\n{}", findings_text(findings::compare_runs(runs).findings, options.verbose),
               trial_comparison(result));
    std::cout.flush();
  }
  if (options.out.empty()) return status;
  const bool drawn = !options.no_report && draw_comparison(options.out, folders, console());
  if (!options.json && std::filesystem::exists(options.out + "/comparison.json")) {
    fmt::print("\nresults {}/comparison.json\n", options.out);
    if (drawn) fmt::print("report {}/report.html\n", options.out);
  }
  return status;
}

}  // namespace

Json comparison_of(const std::vector<Json>& results, const Json& folders) {
  return {{"folders", folders}, {"unmet", unmet_in(results)}};
}

Json comparison_of(const std::vector<const Scenario*>& scenarios, const std::vector<TrialSet>& sets,
                   const Json& folders, const std::vector<std::string>& metrics) {
  std::vector<Contender> contenders;
  for (std::size_t i = 0; i < sets.size(); ++i) {
    contenders.push_back({scenarios[i], &sets[i].trials});
  }
  Json result = compare_trials(contenders, metrics);
  for (const TrialSet& set : sets) result["scenarios"].push_back(set.summary);
  result["unmet"] = unmet_in_trials(result["scenarios"]);
  result["folders"] = folders;
  return result;
}

int compare_command(RunOptions options) {
  if (options.scenarios.size() < 2) {
    refuse("compare", "needs at least two scenarios (name another to compare with the first)");
  }
  if (!options.seed) {
    // Common random numbers: all run with the seed of the first.
    RunOptions first = options;
    first.scenarios.resize(1);
    first.quiet = true;
    options.seed = read_all(first).front().seed;
  }
  std::vector<summary::Names> assumed;
  std::vector<Scenario> scenarios = read_all(options, true, &assumed);
  tell_apart(scenarios, names_of(folders_for(options, "", true)));
  check_trial_options(options, scenarios);
  check_out(options, scenarios, true);
  warn_of_files(scenarios);
  warn_of_resilience_expectations(scenarios);
  const int settled = find_warmups(scenarios, options.scenarios, options.jobs, true, console());
  if (settled != exit_ok) return settled;
  catch_interrupts();
  return options.repeats() ? compare_trials_of(options, scenarios)
                           : compare_single_runs(options, scenarios, assumed);
}

}  // namespace faultline
