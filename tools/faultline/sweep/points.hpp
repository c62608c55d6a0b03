// Reads every point of a plan before anything runs, and gives all of them one warm-up where one is
// to be found. Used by sweep and frontier.
#pragma once

#include <set>

#include "tools/faultline/sweep/options.hpp"

namespace faultline {

/// The points that are no scenario. Throws BadInput with what is wrong with them, where it can be
/// mended, unless they may be skipped; also if none is left.
std::set<std::uint64_t> invalid_points(const SweepPlan& plan, const SweepOptions& options);

/// The same, and gives the plan the warm-up that serves all points, if one is to be found: the
/// longest of some of them, spread over the plan; when a sweep is resumed, that of before. An exit
/// status above unmet if a pilot fails.
int settle_points(SweepPlan& plan, const SweepOptions& options, std::set<std::uint64_t>& left_out);

}  // namespace faultline
