// `faultline run` and `faultline compare`, each with one seed or with trials.
#pragma once

#include "tools/faultline/commands/run_options.hpp"

namespace faultline {

/// Returns the exit status.
int run_command(RunOptions options, bool comparing);

}  // namespace faultline
