// `faultline run --trials`: the same scenario with many seeds, and how sure every figure is.
#pragma once

#include "tools/faultline/run_options.hpp"

namespace faultline {

/// The trials of a scenario, and what is said of them.
struct TrialSet {
  std::vector<Trial> trials;
  Json summary;        ///< trials.json
  std::string series;  ///< trials_timeseries.csv; empty if there is no folder for it
};

struct TrialSets {
  std::vector<TrialSet> sets;  ///< one for each scenario; none if there is nothing to say
  int status = 0;  ///< unmet if an expectation was not met in some trial; above that, one is lost
};

/// Where the trials of a scenario leave their files.
struct TrialFolders {
  std::string scratch;  ///< for what each has measured; must outlive the trials
  std::string result;   ///< for the whole result of the first; empty = none
};

/// What is wrong with the options of trials of these scenarios. Throws BadInput.
void check_trial_options(const RunOptions& options, const std::vector<Scenario>& scenarios);

/// Runs as many trials of each scenario, with a bar on the terminal; until all of them are as
/// precise as asked, if so. The same results whatever the number of jobs: how many trials a
/// precision takes is decided after rounds of a fixed length. `folders` are those of the scenarios.
/// Where it has to stop, as on a full disk, the trials that have ended are what it is about.
TrialSets run_trials_of(const std::vector<const Scenario*>& scenarios, const RunOptions& options,
                        const std::vector<TrialFolders>& folders);

/// Writes trials.json and trials_timeseries.csv, or says why it cannot (try_to_write).
void write_trials(const TrialSet& set, const std::string& folder);

/// trials.json with the scenario that it came from: enough to reproduce it from what is printed.
Json with_scenario(Json summary, const Scenario& scenario);

/// The command. The exit status.
int trials_command(const RunOptions& options);

}  // namespace faultline
