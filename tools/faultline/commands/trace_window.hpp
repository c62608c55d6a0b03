// `run --trace-window`: the messages and the replicas' state in a short window of a run.
#pragma once

#include <string>

#include <CLI/CLI.hpp>

#include "tools/faultline/commands/run_options.hpp"

namespace faultline {

/// After --out, which it needs.
CLI::Option* add_trace_window_option(CLI::App& run, std::string& window);

/// Returns the exit status. Throws BadInput and CannotWrite.
int trace_window_command(const RunOptions& options, const std::string& window);

}  // namespace faultline
