// `faultline run --trials`: the same scenario with many seeds, and how sure every figure is.
#pragma once

#include "sim/experiment/trials/trial_sets.hpp"

#include "tools/faultline/commands/run_options.hpp"

namespace faultline {

/// What is wrong with the options of trials of these scenarios. Throws BadInput.
void check_trial_options(const RunOptions& options, const std::vector<Scenario>& scenarios);

/// The options for run_trials_of(). Throws BadInput.
TrialOptions trial_options(const RunOptions& options);

/// Says on standard error what was skipped, shifted or assumed in the files of these scenarios.
void warn_of_files(const std::vector<Scenario>& scenarios);

}  // namespace faultline
