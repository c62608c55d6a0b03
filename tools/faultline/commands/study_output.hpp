// Shows a study, and writes its files. It may be fresh, or stored in a folder.
#pragma once

#include <vector>

#include "sim/findings/comparison/study.hpp"

#include "tools/faultline/commands/run_options.hpp"

namespace faultline {

/// Whether --out names a file of Markdown, CSV or JUnit, and not a folder.
bool writes_table(const RunOptions& options);
/// Throws if the study cannot be written, or if that would destroy a file of the user's.
void check_study_out(const RunOptions& options, const std::vector<Scenario>& scenarios);
void check_junit(const RunOptions& options, bool has_objectives);

/// The options replace the choice that a file has made.
findings::RowChoice rows_of(const RunOptions& options, findings::RowChoice rows);
/// Prints and writes a study. `document` has its designs, conditions and cells.
int present_study(const RunOptions& options,
                  const std::vector<findings::StudiedCondition>& conditions,
                  const findings::RowChoice& rows, Json document);

bool is_stored_study(const RunOptions& options);
/// Shows a stored study again, perhaps with other rows.
int reopen_study(const RunOptions& options);

}  // namespace faultline
