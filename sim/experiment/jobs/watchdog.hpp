// Stops a run that will not fit into memory or will not end (docs/reference/input/limits.md).
//
// A timer signal looks at the run ten times a second of CPU time, so the event loop does nothing
// for it; the same look reports its progress and passes on an interrupt. The run's process ends
// with exit_bad_input and leaves a message for its parent.
#pragma once

#include <optional>

#include "sim/experiment/jobs/progress.hpp"
#include "sim/run/run.hpp"

namespace faultline {

/// A run under the watchdog. Only for a process of start_child(), which it may end at any moment.
/// Memory stays watched until the process ends: checks and result files need it, too.
class WatchedRun {
 public:
  explicit WatchedRun(const Scenario& scenario, std::optional<FilmSettings> film = std::nullopt);
  WatchedRun(const WatchedRun&) = delete;
  WatchedRun& operator=(const WatchedRun&) = delete;
  ~WatchedRun();

  Run& run() { return *run_; }
  /// As Run::simulate(). An interrupt ends the process with exit_interrupted, so that no partial
  /// run passes for a whole one.
  const Run& simulate(Time until = never);
  /// The same, but an interrupt only stops the run early.
  Run& simulate_until_interrupted(Time until = never);

 private:
  std::optional<Run> run_;
};

/// For start_child(), before it forks.
void share_watchdog();

/// For start_child(), in the child: a limit on its CPU time ends it as any other limit does.
void watch_child();

/// For a handler of any exception in a child: ends a watched run if memory or a table is full.
void stop_if_exhausted();

/// For a parent whose child ended with exit_bad_input: warns of the limit that stopped it, if one
/// did. If there are several runs, only the first one's limit is reported.
void report_limit(Progress& progress);

/// For a parent whose child ended by this signal: whether a limit of the process has sent it. If
/// so, report_limit() will say which.
bool note_limit_signal(int signal);

/// Whether report_limit() has warned.
bool limit_was_reported();

}  // namespace faultline
