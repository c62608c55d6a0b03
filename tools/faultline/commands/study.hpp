// `faultline compare` with conditions: those that were given, or the usual ones.
#pragma once

#include <vector>

#include "sim/findings/comparison/study.hpp"

#include "tools/faultline/commands/run_options.hpp"

namespace faultline {

/// Whether the options give conditions or rows, name a study, or ask for a table as a file.
bool asks_for_study(const RunOptions& options);
/// For the commands that take the scenario of a study's file as it is.
void warn_of_unused_study(const std::vector<std::string>& words);
int study_command(const RunOptions& options);
/// Refuses a row whose metric no scenario has.
void check_metrics(const summary::Names& metrics, const std::vector<Scenario>& scenarios);
/// Replaces the scenario and its edits with those of the cell that --design and --condition name.
void choose_cell(RunOptions& options);

/// Returns the usual conditions with their runs, if the runs of these options are of different
/// products and no fault or pattern was asked for.
std::vector<findings::StudiedCondition> conditions_of_products(
    const RunOptions& options, const std::vector<summary::ComparedRun>& runs);
/// Tries the usual conditions if the `runs` of these options have left the question open. The table
/// has no rows and no notes if they have not.
findings::Table usual_differences(const RunOptions& options,
                                  const std::vector<summary::ComparedRun>& runs);

}  // namespace faultline
