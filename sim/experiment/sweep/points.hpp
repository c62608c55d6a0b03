// Reads every point of a plan before anything runs, and gives all of them one warm-up where one is
// to be found. Used by sweep and frontier.
#pragma once

#include <functional>
#include <set>

#include "sim/experiment/sweep/executors/run_options.hpp"
#include "sim/model/registry.hpp"

namespace faultline {

/// What to do about points that are not valid scenarios.
struct PointChecks {
  std::string scenario;  ///< the file that is blamed for them
  bool skip_invalid = false;
  /// Moves a problem to the place where the user can fix it, such as a command-line option.
  std::function<Problem(Problem)> locate = [](Problem problem) { return problem; };
};

/// The points that are no scenario. Throws BadInput with what is wrong with them, where it can be
/// mended, unless they may be skipped; also if none is left.
std::set<std::uint64_t> invalid_points(const SweepPlan& plan, const PointChecks& checks,
                                       Progress& progress);

/// The same, and gives the plan the warm-up that serves all points, if one is to be found: the
/// longest of some of them, spread over the plan; when a sweep is resumed, that of before. An exit
/// status above unmet if a pilot fails.
int settle_points(SweepPlan& plan, const SweepRunOptions& options, const PointChecks& checks,
                  const Registry& registry, Progress& progress, std::set<std::uint64_t>& left_out);

}  // namespace faultline
