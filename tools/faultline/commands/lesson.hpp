// --lesson: has tools/course simulate and print a lesson's table.
#pragma once

#include "tools/faultline/commands/run_options.hpp"

namespace faultline {

/// `command` is `run` or `compare`, parsed. Returns the exit status, or throws BadInput.
int lesson_command(const CLI::App& command, const RunOptions& options);

}  // namespace faultline
