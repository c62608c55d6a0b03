// Collects in the process of a trial what a chart needs and no result holds.
#pragma once

#include <functional>

#include "sim/run/result/result.hpp"

#include "tools/faultline/commands/plot/points.hpp"

namespace faultline::plot {

/// For TrialJob::probe. The file at `path` gets "events", the parts "shown" by --show, the "result"
/// if needs_loads(), and "measures": by key and by group, lists of [x, value]. In a distribution,
/// the value is the weight of x.
std::function<void(const Analysis&)> attach_probe(Run& run, const PlotPoint& point,
                                                  const PlotOptions& options,
                                                  const std::string& path);

}  // namespace faultline::plot
