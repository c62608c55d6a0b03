#include "tools/faultline/commands/plot/provoke.hpp"

#include <algorithm>
#include <utility>

#include "sim/experiment/jobs/batch.hpp"

#include "tools/faultline/commands/plot/chart.hpp"
#include "tools/faultline/commands/plot/lines.hpp"
#include "tools/faultline/commands/plot/runs.hpp"
#include "tools/faultline/terminal/console.hpp"
#include "tools/faultline/what_if/setup.hpp"
#include "tools/faultline/what_if/study.hpp"

namespace faultline::plot {
namespace {

const Json& provocations(const SimulatedChart& drawn) {
  return provocations_of(lines_of(drawn.chart, drawn.options), drawn.options);
}

/// Whether `tried` still has every line, and the values of its first metric are not all alike.
bool shows_more(const SimulatedChart& tried, const SimulatedChart& other) {
  const std::vector<PlotLine> lines = lines_of(tried.chart, tried.options);
  std::vector<double> values;
  for (const PlotLine& line : lines) {
    for (const PlotLine::Point& point : line.points) {
      if (line.metric == tried.options.y[0] && point.value.known()) values.push_back(point.value);
    }
  }
  return lines.size() >= lines_of(other.chart, other.options).size() && !values.empty() &&
         (values.size() == 1 || std::ranges::min(values) < 0.95 * std::ranges::max(values));
}

}  // namespace

void SimulatedChart::simulate() {
  if (const int status = run_points(points.all, options); status != exit_ok)
    throw Unfinished{status};
  chart = chart_of(points, options);
  chart["notes"] = Json::array();
}

void provoke(SimulatedChart& drawn, const PlotOptions& typed) {
  const auto has_fault = [](const what_if::Edits& edits) {
    return std::ranges::any_of(edits, what_if::is_incident);
  };
  what_if::Edits given = typed.run.overrides;
  given.insert(given.end(), {typed.x, typed.series});
  if (typed.run.no_reruns || is_one_of(typed.x_name(), {"load", "throughput"}) ||
      std::ranges::any_of(typed.run.scenarios, what_if::names_file))
    return;
  // A flat line whose reason is known is an answer.
  const std::vector<PlotLine> lines = lines_of(drawn.chart, drawn.options);
  if (lines.empty() || !why_flat({lines.front()}, drawn.points, drawn.options).empty()) return;
  for (const Json& condition : member_at(provocations(drawn), {"conditions"})) {
    const what_if::Edits edits = condition["edits"];
    if (what_if::merged(given, edits).size() < given.size() + edits.size() ||
        (has_fault(given) && has_fault(edits)))
      continue;
    PlotOptions options = typed;
    options.run.overrides.append_range(edits);
    try {
      SimulatedChart tried{options};
      tried.simulate();
      if (!provocations(tried).is_null() || !shows_more(tried, drawn)) continue;
      tried.chart["notes"].push_back(
          fmt::format("The runs have {}, since the effect hardly shows otherwise.",
                      as_typed(condition["when"])));
      console().warn(
          fmt::format("{} hardly shows as typed, so the chart adds {} (--no-reruns adds nothing)",
                      typed.y[0], what_if::options_text(edits)));
      drawn = std::move(tried);
      return;
    } catch (const BadInput&) {  // The condition does not fit these designs.
    }
  }
}

}  // namespace faultline::plot
