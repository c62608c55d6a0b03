// What --y and --cdf mean in a scenario, and the values that a point has for them.
#pragma once

#include <string>
#include <vector>

#include "tools/faultline/commands/plot/points.hpp"

namespace faultline::plot {

/// One metric of one workload or service.
struct PlotMeasure {
  std::string path;    ///< within a phase, as in "latency.p99"; empty if it exists only over time
  std::string column;  ///< its name in the time series; empty if it has none
  std::string subject;
  bool of_service = false;
  Unit unit = Unit::none;
  std::string region{};  ///< of the clients; empty for all
};

/// The short names, then the metrics that every workload has.
std::vector<std::string> plotted_metrics();

/// Needs no result. Throws BadInput if the scenario has no such metric.
std::vector<PlotMeasure> measures_of(const Scenario& scenario, const std::string& name,
                                     const PlotOptions& options);

/// "kinds.get.availability" of "kinds.get.served_fraction". Other paths stay as they are.
std::string as_availability(std::string path);

/// Results of earlier releases have no served_fraction, so their availability stands in for it.
PlotMeasure as_recorded(const PlotPoint& point, PlotMeasure measure);

/// Rows of {x, value, low, high} in base units, where x is a setting, a time or a quantile.
/// "understated" marks a percentile that more requests have missed by failing than by being slow.
Json rows_of(const PlotPoint& point, const PlotMeasure& measure, const PlotOptions& options);

}  // namespace faultline::plot
