// The lines of a chart as numbers: whether each shows a change, and if not, why.
#pragma once

#include "sim/record/record.hpp"

#include "tools/faultline/commands/plot/points.hpp"

namespace faultline::plot {

/// `unclear` is a small change whose noise was not measured.
enum class Trend { changes, flat, noise, unclear };

/// The values of one metric along the x axis. The bars of several scenarios count as one line.
struct PlotLine {
  struct Point {
    std::string x, text;
    summary::Measured value;  ///< Its bounds are unknown if its noise is.
  };
  std::string metric;  ///< It is the name that was typed.
  std::string whose;   ///< It sets the line apart from the others of its metric.
  std::string path, unit;
  bool is_success_rate = false;  ///< What matters is how far it falls below 100 %.
  std::vector<Point> points{};
  std::vector<const Json*> parts{};  ///< These parts of the chart hold its points.
  Trend trend = Trend::changes;

  std::string title() const { return whose.empty() ? metric : metric + " of " + whose; }
  /// The positions of the highest and the lowest value. A success rate has the lowest first.
  std::pair<std::size_t, std::size_t> extremes() const;
  /// The distance between the extremes, from 0 to 1. A success rate compares its failures.
  double relative_change() const;
};

/// Leaves out lines without any value. The lines point into `chart`.
std::vector<PlotLine> lines_of(const Json& chart, const PlotOptions& options);

/// A sentence that holds for all runs behind these lines of one metric. It may be empty.
std::string why_flat(const std::vector<PlotLine>& lines, const PlotPoints& points,
                     const PlotOptions& options);

/// If the first metric of these lines is nearly nothing throughout, returns the entry of
/// "conditions.metrics" in parts.json that may provoke it. Otherwise it returns null.
const Json& provocations_of(const std::vector<PlotLine>& lines, const PlotOptions& options);

}  // namespace faultline::plot
