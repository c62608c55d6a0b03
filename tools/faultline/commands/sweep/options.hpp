// What the commands that vary a scenario's parameters share: their options, and the plan that these
// amount to.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/experiment/sweep/executors/run_options.hpp"

namespace CLI {
class App;
}

namespace faultline {

struct SweepOptions : SweepRunOptions {
  std::string scenario;  ///< a file
  std::vector<std::string> overrides;
  std::optional<std::uint64_t> seed;
  std::vector<std::string> vary;       ///< "NAME=VALUES"; empty = as the scenario says
  std::vector<std::string> axis_keys;  ///< of each of `vary`: see what_if::axis_key()
  std::string plan;                    ///< empty = as the scenario says
  std::optional<std::uint64_t> points;
  std::optional<std::uint64_t> trials;
  bool skip_invalid = false;
  bool yes = false;
};

/// SCENARIO, --set, --seed, --vary, -j, --executor, --out, --skip-invalid, --yes.
void add_varying_options(CLI::App& command, SweepOptions& options);

/// What to sweep, by the scenario and the options, whose `axis_keys` it fills in. Throws BadInput.
SweepPlan plan_of(SweepOptions& options, bool quiet = false);
/// The plan that --out holds, with what the options say: if that is something else, who resumes it
/// finds out and refuses. Throws BadInput.
SweepPlan plan_as_begun(SweepOptions& options);

/// A problem with what an option has put into the scenario is one with the option.
Problem of_option(Problem problem, const SweepOptions& options);

/// settle_points() of sim/experiment/sweep/points.hpp, with problems attributed to their options.
int settle_points(SweepPlan& plan, const SweepOptions& options, std::set<std::uint64_t>& left_out);

/// Asks on a terminal before more runs than anybody starts by mistake, each point `trials` times;
/// throws BadInput if there is none, or the answer is no.
void ask_whether_so_many(const SweepPlan& plan, const SweepOptions& options, std::uint64_t trials);

/// Who runs the tasks; nothing: processes of this machine. What the options leave open of that is
/// settled in them: as it was, if a sweep is resumed. Throws BadInput if the engine is not there,
/// or -j cannot be.
std::unique_ptr<Executor> executor_of(SweepOptions& options);

}  // namespace faultline
