// The values that a point has for a measure, over all its trials.
#pragma once

#include "tools/faultline/commands/plot/measures.hpp"

namespace faultline::plot {

/// "kinds.get.availability" of "kinds.get.served_fraction". Other paths stay as they are.
std::string as_availability(std::string path);

/// Results of earlier releases have no served_fraction, so their availability stands in for it.
PlotMeasure as_recorded(const PlotPoint& point, PlotMeasure measure);

/// By the groups of --series (one, named "", without it): rows of {x, value, low, high} in base
/// units, where x is a setting, a time or a quantile.
Json rows_of(const PlotPoint& point, const PlotMeasure& measure, const PlotOptions& options);

/// The sum over all workloads.
double total_of(const PlotPoint& point, const std::string& phase, const std::string& metric);

/// Whether a resource is saturated, and answers fall behind the requests.
bool is_overloaded(const PlotPoint& point, const std::string& phase);

/// The part of a summary that has the faults and bottlenecks.
const Json& first_run(const PlotPoint& point);

}  // namespace faultline::plot
