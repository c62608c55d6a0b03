// What every command says when a model has failed.
#pragma once

#include "sim/experiment/jobs/model_failure.hpp"

#include "tools/faultline/commands/run_options.hpp"

namespace faultline {

/// Prints the failure, and replays the run for the log before it. With --out, writes the scenario
/// and the space-time diagram into the subfolder "failure". Returns the exit status.
int report_failed_run(const ModelFailure& failure, const RunOptions& options);

/// Runs a scenario that fails or violates a check, and draws that into the subfolder "failure" of
/// `out`. Returns the path of the diagram; empty if there is none.
std::string draw_failure(const Scenario& scenario, const std::string& out);

}  // namespace faultline
