// One run in a child process, with its result files in a folder.
#pragma once

#include <optional>
#include <string>

#include "sim/experiment/jobs/jobs.hpp"
#include "sim/run/result/frames.hpp"

namespace faultline {

/// What a run leaves in its folder.
enum class RunFiles {
  screen,   ///< result.json without the checks that neither a short screen nor "expect" needs
  figures,  ///< result.json by itself
  all,      ///< a result directory; the first violation is filmed in a second run
  messages  ///< with all messages besides
};

/// Whether a result directory gets mechanisms.json, which takes a second run.
enum class Mechanisms {
  none,
  if_cheap,  ///< A small run without applications records them, perhaps only for a part of it.
  always
};

/// What run_into() does besides simulating.
struct RunRequest {
  RunFiles files = RunFiles::all;
  bool history = true;  ///< whether a result directory has history.jsonl
  Time until = never;
  FrameListener on_frame{};  ///< is called in the child process
  bool reruns = false;       ///< whether rival faults are tested
  Mechanisms mechanisms = Mechanisms::none;
  /// Is called when a complete result is written, before any second run.
  std::function<void()> on_result{};
};

struct RunEnd {
  int status = exit_ok;  ///< above unmet, there is no complete result
  /// With exit_interrupted: the folder of the partial result, if there is one.
  std::string partial;
};

/// Simulates `scenario` until its end, the instant `until` or an interrupt, and writes files into
/// `out`, as many as fit.
RunEnd run_into(const Scenario& scenario, const std::string& out, const RunRequest& request,
                Progress& progress);

/// Films the first violation in a result directory, if there is one, in a second run up to it.
/// That is left out after an interrupt, and with a warning where it would take long.
int film_into(const Scenario& scenario, const std::string& folder, Progress& progress);

/// Writes spacetime.json, as try_to_write() does.
void write_diagram(const Json& diagram, const std::string& folder, Progress& progress);

bool has_plugin_model(const Scenario& scenario);
bool is_plugin_model(const Model& model);

/// Warns if the trace of a finished run is incomplete.
void say_what_trace_lacks(const Run& run, Progress& progress);

/// Warns if the history of a finished run will take more than a gigabyte in `folder`.
void warn_of_large_history(const Run& run, const std::string& folder, Progress& progress);

/// About how long one run takes, in seconds: from the first moments of it. Nothing if these say
/// nothing.
std::optional<double> seconds_of_run(const Scenario& scenario, Progress& progress);

}  // namespace faultline
