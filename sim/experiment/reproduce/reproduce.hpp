// Runs the scenarios behind stored results again, and finds what has changed.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "sim/experiment/reproduce/changes.hpp"
#include "sim/experiment/reproduce/stored.hpp"
#include "sim/experiment/sweep/plan.hpp"
#include "sim/experiment/trials/trial_sets.hpp"

namespace faultline {

/// The new results of an Original, one for each scenario.
struct Repetition {
  std::vector<Remains> runs;
  std::vector<TrialSet> sets;  ///< empty for single runs; reads its latencies from `scratch`
};

/// Repeats the runs or trials with their seeds, in the folder `scratch`. Returns an exit status;
/// `now` is complete only after exit_ok.
int repeat_original(const Original& original, std::int64_t jobs, const std::string& scratch,
                    Progress& progress, Repetition& now);

struct FileChanges {
  std::string file;
  Changes changes;
};

/// Compares every stored file. `new_defaults`: whether defaults_added() finds any.
std::vector<FileChanges> changes_in_run(const Remains& then, const Remains& now, bool new_defaults);

/// Compares two versions of comparison.json.
Changes changes_in_comparison(const Json& then, const Json& now);

/// "/workloads/w/client=failover" for each default that the stored scenario does not have.
std::vector<std::string> defaults_added(const Json& stored, const Scenario& scenario);

/// Returns the metrics of a stored comparison. More metrics would change Holm's correction.
std::vector<std::string> metrics_compared_in(const Json& comparison);

/// Receives the stored run of a sweep and the version that made it, before it is run again.
using SweepRunFound =
    std::function<void(const SweepPlan& plan, const SweepTask& task, const std::string& version)>;

/// Runs one of a sweep's runs again and compares it with what the tables hold of it. Returns an
/// exit status; `changes` is valid after exit_ok. Throws BadInput.
int reproduce_run_of_sweep(const std::string& path, std::uint64_t number, const Registry& registry,
                           Progress& progress, const SweepRunFound& found, Changes& changes);

}  // namespace faultline
