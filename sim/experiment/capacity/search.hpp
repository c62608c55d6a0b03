// The highest load that meets some objectives.
//
// Each trial has a seed of its own, and brackets the load at which its runs begin to miss an
// objective. The first starts from the utilisation law's prediction, and the others from the first
// one's bracket. The trials' limits are independent, so their spread gives the interval.
// Where whole runs would be large, short probes find the limit and a longer run confirms it.
#pragma once

#include <optional>
#include <vector>

#include "sim/experiment/capacity/objectives.hpp"
#include "sim/experiment/jobs/jobs.hpp"

namespace faultline::capacity {

struct SearchOptions {
  std::optional<std::size_t> trials;  ///< by default 3, and 7 if those disagree
  std::optional<double> max_load{};   ///< requests a second
  bool is_rough = false;              ///< It ends with the first bracket, which no run confirms.
};

/// Without `max_load`, the load rises until a run has this many operations.
inline constexpr double max_run_operations = 10e6;

/// The limit of one trial lies between two runs.
struct Bracket {
  const Measurement* met = nullptr;     ///< the highest load that meets all objectives
  const Measurement* missed = nullptr;  ///< the next higher one
  bool closed = false;                  ///< the search for it has ended
};

struct TrialLimits {
  Objectives objectives;
  std::vector<Bracket> brackets;              ///< by trial; they point into the runner
  int status = exit_ok;                       ///< It comes from a run that stopped the search.
  std::optional<Measurement> confirmation{};  ///< the longer run that met the objectives
};

TrialLimits search(const LoadedScenario& scenario, Objectives objectives,
                   const SearchOptions& options, Runner& runner);

/// The run whose load is nearest to `factor`, by ratio. Precondition: there are runs.
const Measurement& nearest_run(const std::vector<const Measurement*>& runs, double factor);

}  // namespace faultline::capacity
