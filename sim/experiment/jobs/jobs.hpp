// Runs scenarios, each in a process of its own, since SimGrid allows one simulation in a process.
// Results come back through files.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/experiment/trials/trial_file.hpp"
#include "sim/scenario/reader/scenario.hpp"

namespace faultline {

/// Exit statuses of the program, and of its child processes.
enum ExitStatus : int {
  exit_ok = 0,
  exit_unmet = 1,
  exit_bad_input = 2,
  exit_internal = 3,
  exit_undecided = 4
};

/// What a run leaves in its folder.
enum class RunFiles {
  figures,  ///< result.json by itself
  all,      ///< a result directory; the first violation is filmed in a second run
  messages  ///< with all messages besides
};

/// Does what writes files; whether it could. If not, a line on standard error says why: one from
/// all processes of this program, since one full disk strikes many files.
bool try_to_write(const std::function<void()>& write);

/// Whether that went well each time, here and in the processes that this one has started. If not,
/// the program ends as on bad input, whatever else it has done (output.hpp).
bool all_written();

/// Simulates `scenario` and writes files into `folder`, as many as fit. Shows progress on a
/// terminal. The exit status; above unmet, there is no result.
int run_into(const Scenario& scenario, const std::string& folder, RunFiles files);

/// How a process has ended.
struct ProcessEnd {
  int status = exit_ok;  ///< internal if a signal ended it, or it could not be started
  int signal = 0;        ///< that ended it; 0 = none
};

/// "ended by signal 9 (Killed)", of one that has not ended well.
std::string words_of(const ProcessEnd& end);

/// Work in processes of its own, `at_once` of them at the same time.
struct ProcessPool {
  std::size_t at_once = 1;
  /// The number of the next piece of work; nothing when there is no more.
  std::function<std::optional<std::uint64_t>()> next;
  std::function<int(std::uint64_t)> work;  ///< in a process of its own; its exit status
  /// Hears of each end, when the next has begun if it went well; false = start no more.
  std::function<bool(std::uint64_t, const ProcessEnd&)> ended;
};
void run_in_processes(const ProcessPool& pool);

/// Runs `work` in a child process and returns its exit status: internal if a signal ends it, with a
/// line on standard error. `waiting`, if given, is called some 30 times a second until then.
int in_child(const std::function<int()>& work, const std::function<void()>& waiting);

/// About how long one run takes, in seconds: from the first moments of it. Nothing if these say
/// nothing.
std::optional<double> seconds_of_run(const Scenario& scenario);

/// How trials have ended. Positions are those of their jobs.
struct TrialsEnd {
  int status = exit_ok;                    ///< the largest of all
  std::set<std::size_t> left;              ///< have left what they measured
  std::map<std::size_t, ProcessEnd> lost;  ///< their processes have died
  bool complete = true;                    ///< false: it stopped before all were begun
};

/// Simulates all of `jobs`, `at_once` of them at the same time, and calls `finished` with how many
/// have left what they measured. Goes on without those whose process dies, unless most do, and
/// without whole results that cannot be written. Stops where there is no room for what is measured.
TrialsEnd run_trials(const std::vector<TrialJob>& jobs, std::size_t at_once,
                     const std::function<void(std::size_t)>& finished);

/// Films the violation in the whole result that `job` was to leave. If `seed`, of the first trial
/// that counts, is not its own, that trial takes its place. The exit status.
int settle_result(TrialJob job, std::uint64_t seed);

/// Simulates all of `scenarios` at the same time and says how each kept a claim, the name of a
/// check: exit_ok valid, exit_unmet invalid, exit_undecided unknown, exit_bad_input if no run can
/// be judged by it. Writes nothing.
std::vector<int> judge_runs(const std::vector<const Scenario*>& scenarios,
                            const std::string& claim);

/// A report that could have been drawn and was not: a folder that holds no results, a full disk.
/// Whoever draws has said so on standard error; `status` is the exit status that it deserves.
struct NotDrawn {
  int status;
};

// Reports. False if none can be drawn on this machine, with a warning on standard error: results
// are none the worse for that. None are drawn where results could not be written. Throw NotDrawn.

/// Of directories of results or sweeps.
bool draw_report(const std::vector<std::string>& folders);
/// Draws the witness in a folder that holds a verdict.json; none if nothing was broken.
bool draw_verdict(const std::string& folder);
/// Draws sweep.html and its charts in a folder that holds a sweep.json.
bool draw_sweep(const std::string& folder);
bool draw_comparison(const std::string& out, const std::vector<std::string>& folders);

}  // namespace faultline
