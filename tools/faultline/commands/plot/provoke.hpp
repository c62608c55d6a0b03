// Simulates a chart, and again under harsher conditions if it shows next to nothing.
#pragma once

#include "tools/faultline/commands/plot/points.hpp"

namespace faultline::plot {

/// Checks the options against the points, and fills in their defaults. After `run etcd --out etcd`,
/// the word means the stored results only if they can answer.
PlotPoints checked_points(PlotOptions& options);

/// A chart with its runs, and with the defaults of its options.
struct SimulatedChart {
  PlotOptions options;
  PlotPoints points = checked_points(options);
  Json chart{};

  /// Throws Unfinished.
  void simulate();
};

/// Replaces a chart that shows next to nothing with that of the first usual condition that provokes
/// its metric. A file and a rising load stay as they were asked, and so does whatever was typed.
void provoke(SimulatedChart& drawn, const PlotOptions& typed);

}  // namespace faultline::plot
