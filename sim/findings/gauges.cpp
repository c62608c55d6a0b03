// The load on each part of a chain, and its own metrics.
#include <algorithm>
#include <set>

#include "sim/findings/page_parts.hpp"
#include "sim/findings/topics.hpp"

namespace faultline::findings {

Cell gauge_cell(const Summary& run, const Gauge& gauge, const std::string& phase) {
  const Service& service = run.services[gauge.service];
  const BuiltinMetric* const builtin = find_builtin_metric(gauge.metric);
  const std::string unit =
      builtin != nullptr ? std::string(name_of(builtin->unit)) : service.metrics[gauge.metric].unit;
  return range_cell(service.phases[phase].numbers(gauge.metric), unit,
                    unit == "fraction" ? wording::whole_percent : Format());
}

bool is_telling(const Gauge& gauge, const std::vector<Cell>& cells) {
  const double least = gauge.metric == "cpu_utilisation"      ? 0.1
                       : gauge.metric == "thread_utilisation" ? 0.5
                                                              : 0.001;
  return std::ranges::any_of(cells, [&](const Cell& each) { return each.value >= least; });
}

void add_gauge_rows(const ComparedRuns& runs, const std::vector<PageSetup>& setups, Table& table) {
  const auto& phases = runs[0].summary.phases;
  const std::string phase = phases.size() > 1 ? phases[1].name : "all";
  std::optional<Row> heading;
  if (phase != "all") heading = Row{phase};
  std::set<std::string> shown;
  for (const PageSetup& setup : setups) {
    for (const Gauge& gauge : setup.gauges) {
      Row row{gauge.title, {}, gauge.metric};
      for (const ComparedRun& run : runs)
        row.cells.push_back(gauge_cell(run.summary, gauge, phase));
      if (!shown.insert(gauge.title).second || !is_telling(gauge, row.cells)) continue;
      if (heading) table.rows.push_back(*std::exchange(heading, std::nullopt));
      table.rows.push_back(std::move(row));
    }
  }
}

}  // namespace faultline::findings
