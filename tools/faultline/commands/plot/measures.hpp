// What --y and --cdf mean in a scenario, and where their values come from.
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
  bool is_counter = false;  ///< over time, it is drawn per second
  bool is_sampled = false;  ///< It belongs to a service, and the probe can follow it over time.

  std::string key() const { return subject + " " + path + " " + column; }
  /// Its place in a result.
  Json::json_pointer pointer(const std::string& phase, const std::string& region = "") const;
  /// "get" and "latency.p99" of "kinds.get.latency.p99". The kind may be empty.
  std::pair<std::string, std::string> kind_and_metric() const;
  bool is_latency() const { return kind_and_metric().second.starts_with("latency."); }
  /// The share of the same requests that was served.
  PlotMeasure served() const;
};

/// The short names, then the metrics that every workload has.
std::vector<std::string> plotted_metrics();

/// Needs no result. Throws BadInput if the scenario has no such metric.
std::vector<PlotMeasure> measures_of(const Scenario& scenario, const std::string& name,
                                     const PlotOptions& options);

/// The workloads or services that --show draws. Throws BadInput if there are none.
std::vector<std::string> subjects_shown(const Scenario& scenario, const PlotOptions& options);

/// With the phase of this measure. Over the whole run, a share or a percentile would depend on the
/// time that we allow for recovery, whereas a count must include that time.
PlotOptions options_for(const PlotMeasure& measure, PlotOptions options);

/// Whether the values come from operations and events (probe.hpp), since no result holds them.
bool needs_probe(const PlotMeasure& measure, const PlotOptions& options);

/// Whether each trial adds only one value to the distribution of this measure.
bool is_distributed_over_trials(const PlotMeasure& measure);

/// Throws BadInput unless the options can draw this measure, which the user has called `name`.
void check_measure(const PlotPoint& point, const PlotMeasure& measure, const std::string& name,
                   const PlotOptions& options);

}  // namespace faultline::plot
