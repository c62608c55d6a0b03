#include "tools/faultline/commands/trials.hpp"

#include <algorithm>
#include <filesystem>
#include <iostream>

#include <fmt/format.h>

#include "models/catalog.hpp"
#include "sim/core/text.hpp"
#include "sim/core/units.hpp"
#include "sim/experiment/jobs/interrupt.hpp"
#include "sim/experiment/refuse.hpp"
#include "sim/experiment/trials/pilots.hpp"
#include "sim/experiment/trials/resamples.hpp"
#include "sim/run/result/write.hpp"
#include "sim/scenario/prices/pricing.hpp"
#include "sim/scenario/reader/file_notes.hpp"
#include "sim/scenario/schema/metric_names.hpp"

#include "tools/faultline/commands/drawing.hpp"
#include "tools/faultline/commands/page_file.hpp"
#include "tools/faultline/commands/resilience.hpp"
#include "tools/faultline/screens/trial_summary.hpp"
#include "tools/faultline/terminal/console.hpp"

namespace faultline {
namespace {

/// More would take longer than anybody waits, and more memory than a machine has.
constexpr std::int64_t most_trials = 100'000;

std::optional<Precision> precision_of(const RunOptions& options) {
  if (options.precision.empty()) return std::nullopt;
  Precision precision;
  try {
    precision.share = parse_quantity(options.precision, Unit::fraction);
  } catch (const BadValue& error) {
    refuse("--precision " + options.precision, error.what());
  }
  if (!options.metrics.empty()) precision.metrics = options.metrics;
  return precision;
}

}  // namespace

TrialOptions trial_options(const RunOptions& options) {
  TrialOptions trials;
  trials.trials = options.trials.value_or(1);
  trials.jobs = options.jobs;
  trials.precision = precision_of(options);
  trials.most_trials = options.most_trials;
  trials.trace = options.trace;
  trials.history = !options.no_history;
  trials.reruns = !options.no_reruns;
  trials.registry = &registry();
  return trials;
}

void check_trial_options(const RunOptions& options, const std::vector<Scenario>& scenarios) {
  if (options.trials) check_range("--trials", *options.trials, most_trials);
  check_jobs(options.jobs);
  check_range("--max-trials", options.most_trials, most_trials);
  const auto precision = precision_of(options);
  if (!precision) return;
  if (std::ranges::any_of(scenarios,
                          [](const Scenario& each) { return resample_variants(each) > 1; })) {
    refuse("--precision " + options.precision,
           "more trials do not narrow the intervals of resampled traces (use --trials 20, or add "
           "--set /resamples=null)");
  }
  if (precision->share <= 0 || precision->share >= 1) {
    refuse("--precision " + options.precision, "must be above 0% and below 100% (for example 2%)");
  }
  for (const std::string& metric : precision->metrics) {
    const bool known = std::all_of(scenarios.begin(), scenarios.end(), [&](const Scenario& each) {
      const auto all = each.pricing && is_cost_metric(metric)
                           ? cost_metrics()
                           : all_workload_metrics(each.topology.regions);
      return std::find(all.begin(), all.end(), metric) != all.end();
    });
    if (known) continue;
    refuse("--metric " + metric,
           fmt::format("not a metric of a workload ({})", suggestion(metric, workload_metrics())));
  }
  if (const std::int64_t least = first_trials(trial_options(options));
      options.most_trials < least) {
    refuse(fmt::format("--max-trials {}", options.most_trials),
           fmt::format("--precision starts with {} trials (raise the limit)", least));
  }
}

void warn_of_files(const std::vector<Scenario>& scenarios) {
  for (const Scenario& scenario : scenarios) {
    const std::string whose = scenarios.size() > 1 ? scenario.name + ": " : "";
    for (const std::string& note : file_notes(scenario)) console().warn(whose + note);
  }
}

int trials_command(const RunOptions& options) {
  std::vector<Scenario> scenarios = read_all(options);
  check_trial_options(options, scenarios);
  check_out(options, scenarios, false);
  warn_of_files(scenarios);
  warn_of_resilience_expectations(scenarios);
  const int settled = find_warmups(scenarios, options.scenarios, options.jobs, false, console());
  if (settled != exit_ok) return settled;
  catch_interrupts();
  std::vector<std::string> folders(scenarios.size());
  std::optional<HeldFolder> held;
  if (!options.out.empty()) {
    held.emplace(options.out);
    folders = folders_for(options, options.out, false);
    for (const std::string& folder : folders) prepare_folder(folder);
  }
  int status = exit_ok;
  Json all = Json::array();
  for (std::size_t i = 0; i < scenarios.size() && !interrupted(); ++i) {
    std::optional<ScratchFolder> scratch(std::in_place);
    const TrialSets one = run_trials_of({&scenarios[i]}, trial_options(options),
                                        {TrialFolders{scratch->path(), folders[i]}}, console());
    scratch.reset();  // what is to be written may need the room
    status = std::max(status, one.status);
    if (one.sets.empty()) break;
    const TrialSet& set = one.sets.front();
    if (!folders[i].empty()) write_trials(set, folders[i], console());
    if (!options.json)
      fmt::print("{}{}", i > 0 ? "\n" : "", trial_summary(set.summary, options.verbose));
    std::cout.flush();
    all.push_back(with_scenario(with_page(set.summary), scenarios[i]));
  }
  if (options.json && !all.empty()) print_json(all.size() == 1 ? all[0] : all);
  if (interrupted()) folders.resize(all.size());
  if (options.out.empty() || all.empty() || all.size() < folders.size()) return status;
  const bool drawn = !options.no_report && draw_report(folders, console());
  for (const std::string& folder : folders) {
    if (options.json || !std::filesystem::exists(folder + "/trials.json")) continue;
    fmt::print("\nresults {}/trials.json\n", folder);
    if (drawn) fmt::print("report {}/report.html\n", folder);
  }
  return status;
}

}  // namespace faultline
