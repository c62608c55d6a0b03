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

}  // namespace faultline::plot
