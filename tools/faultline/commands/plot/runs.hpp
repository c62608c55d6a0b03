// Simulates the points of a chart.
#pragma once

#include "tools/faultline/commands/plot/points.hpp"

namespace faultline::plot {

/// Runs those without a result, with the seeds that a sweep would use. For --x throughput, adds
/// points up to and above the capacity of each line. Returns the exit status, or throws Unfinished.
int run_points(std::vector<PlotPoint>& points, const PlotOptions& options);

}  // namespace faultline::plot
