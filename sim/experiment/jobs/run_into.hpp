// One run in a child process, with its result files in a folder.
#pragma once

#include <optional>
#include <string>

#include "sim/experiment/jobs/jobs.hpp"
#include "sim/run/run.hpp"

namespace faultline {

/// What a run leaves in its folder.
enum class RunFiles {
  figures,  ///< result.json by itself
  all,      ///< a result directory; the first violation is filmed in a second run
  messages  ///< with all messages besides
};

/// Simulates `scenario` and writes files into `folder`, as many as fit. The exit status; above
/// unmet, there is no complete result.
int run_into(const Scenario& scenario, const std::string& folder, RunFiles files,
             Progress& progress);

struct RunEnd {
  int status = exit_ok;
  std::string
      partial;  ///< with exit_interrupted: the folder of the partial result, if there is one
};
/// As run_into(), for a run that an interrupt or the instant `until` may stop early.
RunEnd run_until_stopped(const Scenario& scenario, const std::string& out, RunFiles files,
                         Progress& progress, Time until = never);

/// Films the first violation in a result directory, if there is one, in a second run up to it.
/// That is left out after an interrupt, and with a warning where it would take long.
int film_into(const Scenario& scenario, const std::string& folder, Progress& progress);

/// Warns if the trace of a finished run is incomplete.
void say_what_trace_lacks(const Run& run, Progress& progress);

/// About how long one run takes, in seconds: from the first moments of it. Nothing if these say
/// nothing.
std::optional<double> seconds_of_run(const Scenario& scenario, Progress& progress);

}  // namespace faultline
