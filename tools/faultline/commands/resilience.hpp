// `faultline resilience` and `faultline compare --resilience`: what breaks a design, and how many
// nines it has.
#pragma once

#include <vector>

#include "tools/faultline/commands/run_options.hpp"

namespace faultline {

struct ResilienceOptions {
  std::uint64_t max_overlaps = 8;
  bool full_load = false;
  bool compared = false;  ///< compare --resilience
};

/// Also adds --resilience to `compare`.
CLI::App* add_resilience_command(CLI::App& app, CLI::App& compare, RunOptions& run,
                                 ResilienceOptions& options);

/// The exit status. Throws BadInput.
int resilience_command(RunOptions run, const ResilienceOptions& options);

/// Lets other commands say which expectations only this one checks.
void warn_of_resilience_expectations(const std::vector<Scenario>& scenarios);

}  // namespace faultline
