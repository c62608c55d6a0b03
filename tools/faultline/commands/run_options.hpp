// What the commands that run scenarios share: their options, the scenarios that these name, and
// where results go.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "sim/experiment/jobs/folders.hpp"
#include "sim/experiment/jobs/run_into.hpp"
#include "sim/experiment/trials/trials.hpp"
#include "sim/findings/page.hpp"
#include "sim/scenario/scenario.hpp"

namespace CLI {
class App;
}

namespace faultline {

struct RunOptions {
  std::vector<std::string> scenarios;
  std::vector<std::string> compared;  ///< These scenarios share their load.
  std::vector<std::string> overrides;
  std::vector<std::string> under;  ///< Each is a condition of a study.
  std::vector<std::string> y, by;  ///< They choose the rows of a study.
  std::string design, condition;   ///< They choose one cell of a study.
  std::optional<std::uint64_t> seed;
  std::string out;
  std::vector<std::string> typed;  ///< All words after the name of the program.
  bool json = false;
  bool stream = false;
  bool trace = false;
  bool with_mechanisms = false;
  bool no_report = false;
  bool no_history = false;
  bool no_reruns = false;
  bool verbose = false;
  bool open = false;
  bool quiet = false;  ///< does not say what the scenarios assume

  std::optional<std::int64_t> trials;
  std::int64_t jobs = 1;
  std::string precision;             ///< a share; empty = as many trials as asked for
  std::vector<std::string> metrics;  ///< to be so precise; empty = the usual
  std::int64_t most_trials = 200;    ///< bounds the trials that precision takes

  /// Without --out nobody will see more of a run than its figures.
  RunFiles files() const {
    if (out.empty() && has_short_screen()) return RunFiles::screen;
    return out.empty() ? RunFiles::figures : trace ? RunFiles::messages : RunFiles::all;
  }
  Mechanisms mechanisms() const {
    if (with_mechanisms) return Mechanisms::always;
    return no_report ? Mechanisms::none : Mechanisms::if_cheap;
  }
  bool has_short_screen() const { return !verbose && !json && !stream; }
  /// Whether figures are wanted from more than one run.
  bool repeats() const { return trials.value_or(1) != 1 || !precision.empty(); }
};

inline constexpr const char* scenario_help =
    "a scenario file, a lesson (cache/write-back; faultline lessons finds them), a preset "
    "(postgres, cassandra, redis, kafka), a model (raft, quorum, "
    "multi_leader, atomic_commit for 2PC), a configuration (quorum:cp, quorum:ap, "
    "cassandra:QUORUM, postgres:synchronous), a name with settings (quorum:R=1,W=3), or a chain of "
    "parts (lb+app:nodes=4+redis+postgres); faultline init lists the names";

/// The words of a command line in which each bare NAME=VALUE has --set before it.
std::vector<std::string> with_bare_settings(const CLI::App& app,
                                            const std::vector<std::string>& words);

/// --load, --crash and the like, --set, --seed and --scale.
void add_override_options(CLI::App& command, std::vector<std::string>& overrides,
                          std::optional<std::uint64_t>& seed);
/// For a command that injects faults of its own.
void remove_fault_options(CLI::App& command);
/// Prints nothing if `verb` is null.
void say_assumptions(const std::string& word, const std::vector<std::string>& assumed,
                     const char* verb);
/// The scenario that a word and those options name. Says what it assumes. Throws BadInput.
Document scenario_named(const std::string& word, const std::vector<std::string>& overrides,
                        const std::optional<std::uint64_t>& seed, const char* verb = "assumes",
                        const std::vector<std::string>& compared = {});

/// The cores that this process may use, as far as each can have 1 GiB of memory.
std::int64_t default_jobs();
/// Throws BadInput if --jobs cannot be.
void check_jobs(std::int64_t jobs);
/// The same for an option that is a number from 1 to `most`.
void check_range(const std::string& option, std::int64_t value, std::int64_t most);

/// Reads every scenario before anything runs. Throws BadInput with what is wrong with all of them.
/// `to_run`: this includes a warm-up that cannot be detected.
/// `outlines` gets what each assumes in brief. That is printed, unless a short screen will show it.
std::vector<Scenario> read_all(const RunOptions& options, bool to_run = true,
                               std::vector<findings::PageSetup>* outlines = nullptr);

/// The paths of what a command reads: a scenario's file, the files that it names, and plug-ins.
std::vector<std::string> inputs_of(const std::string& path, const Scenario& scenario);

/// Throws CannotWrite if running or comparing would destroy a file in --out (jobs/outputs.hpp).
void check_out(const RunOptions& options, const std::vector<Scenario>& scenarios, bool comparing);

/// The typed command, without where the result goes and how many cores make it.
std::string command_text(const std::vector<std::string>& words);

/// Prints `json` to standard output, readable.
void print_json(const Json& json);

/// A folder for each scenario under `out`, named after its file.
std::vector<std::string> folders_for(const RunOptions& options, const std::string& out,
                                     bool always_under);

}  // namespace faultline
