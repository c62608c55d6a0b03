// The scenarios behind a chart, with their results if these are stored.
#pragma once

#include <string>
#include <vector>

#include "tools/faultline/commands/plot/plot.hpp"

namespace faultline::plot {

struct PlotPoint {
  std::string source;  ///< what the chart calls its scenario
  Scenario scenario;
  Json x{};
  std::string series{};  ///< "W = 2"
  std::vector<std::string> assumptions{};
  Json summary{};           ///< result.json or trials.json; null until it has run
  std::string over_time{};  ///< the text of timeseries.csv or trials_timeseries.csv
  std::string capacity_caveat{};
  std::string word{};                    ///< as on the command line, or the folder of a stored run
  std::vector<std::string> overrides{};  ///< They apply to `word`, and spell out its faults.
  std::vector<std::string> compared{};   ///< These words share their load with it.
  std::vector<Json> probed{};            ///< by trial: see probe.hpp
};

struct PlotPoints {
  std::vector<PlotPoint> all;
  std::string x_pointer;  ///< or the name of a shorthand
  std::vector<std::string> inputs;
  std::vector<std::string> caveats;  ///< The caption begins with them.
  bool adds_faults = false;
};

/// Validates all, and runs none. Throws BadInput.
PlotPoints points_of(const PlotOptions& options, bool prefers_stored);

bool holds_results(const std::string& word);

/// The full name of the point's first phase that begins with `start`; empty if there is none.
std::string phase_of(const PlotPoint& point, const std::string& start);

/// The same point, which has not run yet, at so many requests per second.
PlotPoint at_load(PlotPoint point, double load);

/// Adds to the phases of `measured` the load of each node and shard, and a rough capacity where the
/// result has none.
void add_loads(PlotPoint& point, Json& measured, const Json& result);
bool needs_loads(const PlotOptions& options);

}  // namespace faultline::plot
