// What a chart has found, for the terminal and for the chart's caption.
#pragma once

#include "sim/findings/page.hpp"

#include "tools/faultline/commands/plot/lines.hpp"

namespace faultline::plot {

/// One finding about the largest change, then findings for lines that show no
/// change, and a table of a few points.
findings::Page page_of_chart(const std::vector<PlotLine>& lines, const PlotPoints& points,
                             const PlotOptions& options);
/// The findings on lines without a change, for readers who know neither metrics' names nor options.
std::vector<std::string> flat_notes(const std::vector<PlotLine>& lines, const PlotPoints& points,
                                    const PlotOptions& options);

}  // namespace faultline::plot
