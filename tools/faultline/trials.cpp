#include "tools/faultline/trials.hpp"

#include <algorithm>
#include <filesystem>
#include <iostream>
#include <map>
#include <sstream>

#include <fmt/format.h>

#include "sim/core/text.hpp"
#include "sim/core/units.hpp"
#include "sim/experiment/jobs/jobs.hpp"
#include "sim/experiment/trials/latencies_of_trials.hpp"
#include "sim/experiment/trials/series_of_trials.hpp"
#include "sim/experiment/trials/trial_file.hpp"
#include "sim/run/result/digest.hpp"
#include "sim/run/result/write.hpp"
#include "sim/scenario/reader/metric_names.hpp"

#include "tools/faultline/refuse.hpp"
#include "tools/faultline/terminal.hpp"
#include "tools/faultline/trial_summary.hpp"
#include "tools/faultline/warmups.hpp"

namespace faultline {
namespace {

/// Fewer trials say too little about their own spread to stop by it.
constexpr std::int64_t least_for_precision = 10;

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

/// Trials of one scenario.
class TrialRunner {
 public:
  TrialRunner(const Scenario& scenario, const RunOptions& options, const TrialFolders& folders)
      : scenario_(scenario), options_(options), folders_(folders) {}

  /// `trial` counts from 1.
  TrialJob job(std::size_t trial) const {
    const std::string file = fmt::format("{}/{}", folders_.scratch, trial);
    const bool over_time = !folders_.result.empty() && trial <= SeriesOfTrials::most;
    return {&scenario_,
            options_.seeds.empty() ? seed_of_trial(scenario_.seed, trial)
                                   : options_.seeds.at(trial - 1),
            file,
            trial == 1 ? folders_.result : "",
            trial == 1 && options_.trace,
            {},
            over_time ? file + ".csv" : ""};
  }

  /// What the trials that are left measured over time.
  std::string series() const {
    SeriesOfTrials all;
    for (const Trial& trial : trials_) {
      if (!trial.series.empty()) all.add(trial.series);
    }
    std::ostringstream text;
    all.write(text);
    return text.str();
  }

  std::vector<Trial> trials_;

 private:
  const Scenario& scenario_;
  const RunOptions& options_;
  const TrialFolders& folders_;
};

/// Runs the trials behind `begun` up to `number`, takes in what they leave, and says which are
/// lost. Scenarios take turns: wherever it has to stop, there are pairs to compare.
TrialsEnd run_in_turns(std::vector<TrialRunner>& runners, std::size_t begun, std::size_t number,
                       const RunOptions& options) {
  const std::size_t many = runners.size();
  std::vector<TrialJob> jobs;
  for (std::size_t trial = begun + 1; trial <= number; ++trial) {
    for (const TrialRunner& runner : runners) jobs.push_back(runner.job(trial));
  }
  const std::string what =
      many == 1 ? jobs.front().scenario->name : fmt::format("{} scenarios", many);
  terminal::Progress bar(fmt::format("{}, {} trials", what, number));
  const TrialsEnd end =
      run_trials(jobs, static_cast<std::size_t>(options.jobs), [&](std::size_t ended) {
        bar.show(static_cast<double>(begun * many + ended) / static_cast<double>(number * many));
      });
  for (const auto& [position, how] : end.lost) {
    fmt::print(stderr, "{}: trial {} (seed {}) is lost: {}\n", jobs[position].scenario->name,
               begun + position / many + 1, jobs[position].seed, words_of(how));
  }
  for (const std::size_t position : end.left) {
    std::vector<Trial>& trials = runners[position % many].trials_;
    trials.push_back(read_trial(jobs[position].file));
    trials.back().series = jobs[position].series;
  }
  return end;
}

/// Scenarios are compared by pairs of trials: what is lost of one is left out of all.
void keep_pairs(std::vector<TrialRunner>& runners) {
  std::map<std::uint64_t, std::size_t> holders;  // by seed
  for (const TrialRunner& runner : runners) {
    for (const Trial& trial : runner.trials_) ++holders[trial.seed];
  }
  for (TrialRunner& runner : runners) {
    std::erase_if(runner.trials_,
                  [&](const Trial& trial) { return holders[trial.seed] < runners.size(); });
  }
}

/// Says what trials came from, where result.json has it of the first.
void add_origin(Json& summary, const Scenario& scenario, const std::vector<Trial>& trials) {
  std::string results;
  for (const Trial& trial : trials) results += trial.digest;
  const Json as_run = with_seed(scenario, trials.front().seed).as_run;
  summary["digests"] = {{"scenario", digest_of(as_run.dump())}, {"results", digest_of(results)}};
  summary["engine"] = {{"compiler", compiler}};
}

/// How many trials there are before anybody asks whether they suffice.
std::int64_t first_trials(const RunOptions& options) {
  const std::int64_t wanted = options.trials.value_or(1);
  return options.precision.empty() ? wanted : std::max(wanted, least_for_precision);
}

}  // namespace

void check_trial_options(const RunOptions& options, const std::vector<Scenario>& scenarios) {
  if (options.trials) check_range("--trials", *options.trials, most_trials);
  check_jobs(options.jobs);
  check_range("--max-trials", options.most_trials, most_trials);
  const auto precision = precision_of(options);
  if (!precision) return;
  if (precision->share <= 0 || precision->share >= 1) {
    refuse("--precision " + options.precision,
           "half an interval would be nothing, or all of its value (such as 2%)");
  }
  for (const std::string& metric : precision->metrics) {
    const bool known = std::all_of(scenarios.begin(), scenarios.end(), [&](const Scenario& each) {
      const auto all = all_workload_metrics(each.topology.regions);
      return std::find(all.begin(), all.end(), metric) != all.end();
    });
    if (known) continue;
    refuse("--metric " + metric,
           fmt::format("no figure of a workload ({})", suggestion(metric, workload_metrics())));
  }
  if (const std::int64_t least = first_trials(options); options.most_trials < least) {
    refuse(fmt::format("--max-trials {}", options.most_trials),
           fmt::format("below the {} trials that a precision begins with (raise it)", least));
  }
}

TrialSets run_trials_of(const std::vector<const Scenario*>& scenarios, const RunOptions& options,
                        const std::vector<TrialFolders>& folders) {
  const auto precision = precision_of(options);
  std::vector<TrialRunner> runners;
  for (std::size_t i = 0; i < scenarios.size(); ++i) {
    runners.emplace_back(*scenarios[i], options, folders[i]);
  }
  std::vector<Json> judged(scenarios.size());
  TrialSets all;
  bool complete = true;
  std::int64_t number = first_trials(options);
  for (std::size_t begun = 0;;) {
    const TrialsEnd end = run_in_turns(runners, begun, static_cast<std::size_t>(number), options);
    begun = static_cast<std::size_t>(number);
    keep_pairs(runners);
    all.status = std::max(all.status, end.status);
    complete = end.complete && !runners.front().trials_.empty();
    if (!precision || !complete) break;
    bool reached = true;
    for (std::size_t i = 0; i < runners.size(); ++i) {
      judged[i] = judge_precision(*scenarios[i], runners[i].trials_, *precision);
      reached &= judged[i]["reached"].get<bool>();
    }
    if (reached || number >= options.most_trials) break;
    number = std::min(options.most_trials, number + number / 4 + 1);
  }
  if (runners.front().trials_.empty()) return all;
  for (std::size_t i = 0; i < runners.size(); ++i) {
    if (!folders[i].result.empty()) {
      const int settled = settle_result(runners[i].job(1), runners[i].trials_.front().seed);
      all.status = std::max(all.status, settled);
    }
    const std::string series = folders[i].result.empty() ? "" : runners[i].series();
    TrialSet set{std::move(runners[i].trials_), {}, series};
    set.summary = summarise_trials(*scenarios[i], set.trials);
    add_latency_distributions(set.summary, set.trials);
    add_origin(set.summary, *scenarios[i], set.trials);
    if (precision && complete) {
      judged[i]["most_trials"] = options.most_trials;
      set.summary["precision"] = std::move(judged[i]);
    }
    all.sets.push_back(std::move(set));
  }
  return all;
}

void write_trials(const TrialSet& set, const std::string& folder) {
  try_to_write([&] { write_json(folder + "/trials.json", set.summary); });
  try_to_write([&] {
    write_file(folder + "/trials_timeseries.csv", [&](std::ostream& out) { out << set.series; });
  });
}

Json with_scenario(Json summary, const Scenario& scenario) {
  summary["as_run"] = with_seed(scenario, summary["seeds"][0].get<std::uint64_t>()).as_run;
  return summary;
}

int trials_command(const RunOptions& options) {
  std::vector<Scenario> scenarios = read_all(options);
  check_trial_options(options, scenarios);
  const int settled = find_warmups(scenarios, options.scenarios, options.jobs, false);
  if (settled != exit_ok) return settled;
  std::vector<std::string> folders(scenarios.size());
  std::optional<HeldFolder> held;
  if (!options.out.empty()) {
    held.emplace(options.out);
    folders = folders_for(options, options.out, false);
    for (const std::string& folder : folders) prepare_folder(folder);
  }
  int status = exit_ok;
  Json all = Json::array();
  for (std::size_t i = 0; i < scenarios.size(); ++i) {
    std::optional<ScratchFolder> scratch(std::in_place);
    const TrialSets one =
        run_trials_of({&scenarios[i]}, options, {TrialFolders{scratch->path(), folders[i]}});
    scratch.reset();  // what is to be written may need the room
    status = std::max(status, one.status);
    if (one.sets.empty()) break;
    const TrialSet& set = one.sets.front();
    if (!folders[i].empty()) write_trials(set, folders[i]);
    if (!options.json) fmt::print("{}{}", i > 0 ? "\n" : "", trial_summary(set.summary));
    std::cout.flush();
    all.push_back(with_scenario(set.summary, scenarios[i]));
  }
  if (options.json && !all.empty()) print_json(all.size() == 1 ? all[0] : all);
  if (options.out.empty() || all.size() < scenarios.size()) return status;
  const bool drawn = !options.no_report && draw_report(folders);
  for (const std::string& folder : folders) {
    if (options.json || !std::filesystem::exists(folder + "/trials.json")) continue;
    fmt::print("\nresults {}/trials.json\n", folder);
    if (drawn) fmt::print("report {}/report.html\n", folder);
  }
  return status;
}

}  // namespace faultline
