// The load on each part of a chain, and its own metrics.
#include <algorithm>
#include <cmath>
#include <utility>

#include "sim/findings/page_parts.hpp"
#include "sim/findings/topics.hpp"

namespace faultline::findings {
namespace {

Cell gauge_cell(const Summary& run, const Gauge& gauge, const std::string& phase) {
  const Service& service = run.services[gauge.service];
  const Measured value = service.phases[phase].numbers(gauge.metric);
  const BuiltinMetric* const builtin = find_builtin_metric(gauge.metric);
  const std::string unit = builtin != nullptr
                               ? std::string(name_of(builtin->unit))
                               : service_cell(run, service, phase, gauge.metric).unit;
  return range_cell(value, unit, unit == "fraction" ? wording::whole_percent : Format());
}

/// How much a gauge explains: a part's own metric most, a rate least, and a utilisation as much as
/// it is high. Zero means that it is not worth showing.
double weight_of(const Gauge& gauge, const std::vector<Cell>& cells) {
  double highest = 0;
  for (const Cell& each : cells) highest = std::fmax(highest, each.value);
  if (gauge.metric == "cpu_utilisation") return highest < 0.1 ? 0 : highest;
  if (gauge.metric == "thread_utilisation") return highest < 0.5 ? 0 : highest / 2;
  return highest < 0.001 ? 0 : (cells[0].unit == "rate" ? 0.3 : 2);
}

/// Says why an overloaded server serves far less than its capacity, or nothing if none does.
std::string collapse_clause(const Summary& run) {
  const Requests& worst = run.workloads.front().worst_phase();
  const auto limit = run.limit_in(worst.name);
  if (!limit || limit->resource != "cpu") return "";
  const auto& server = run.services[limit->of].phases[worst.name].numbers;
  // The slowest success shows about where the timeout lies.
  const double time = server("queue_time") + server("service_time");
  if (!(server("shed").known() &&
        worst.goodput < 0.75 * server("request_rate") * (1 - server("shed_ratio")) &&
        time > 0.4 * worst.latency.max.value_or(0)))
    return "";
  return fmt::format(
      "requests queued beyond their timeout, so {} worked on answers that nobody waited for "
      "(threads, queue)",
      limit->of);
}

std::size_t width_of(const Table& table) {
  std::size_t width = 0;
  for (std::size_t i = 0; i <= table.columns.size(); ++i) {
    std::size_t widest = i == 0 ? 0 : table.columns[i - 1].size();
    for (const Row& row : table.rows)
      widest = std::max(widest, (i == 0 ? row.title : row.cells[i - 1].text).size());
    width += widest + 2;
  }
  return width;
}

}  // namespace

void add_gauge_columns(const Summary& run, const std::vector<Gauge>& gauges, const Names& phases,
                       Table& table) {
  constexpr std::size_t screen_width = 100;
  const Table plain = table;
  // Each round leaves out the lightest gauge of the round before, but never a part's own metric.
  for (double dropped = 0; dropped <= 1;) {
    table = plain;
    double lightest = INFINITY;
    for (const Gauge& gauge : gauges) {
      std::vector<Cell> cells;
      for (const std::string& phase : phases) cells.push_back(gauge_cell(run, gauge, phase));
      const double weight = weight_of(gauge, cells);
      if (weight <= dropped) continue;
      table.add_column(gauge.title, cells, true);
      lightest = std::min(lightest, weight);
    }
    if (width_of(table) <= screen_width) return;
    dropped = lightest;
  }
}

void add_gauge_rows(const ComparedRuns& runs, const std::vector<PageSetup>& setups, Page& page) {
  const auto& phases = runs[0].summary.phases;
  const std::string phase = phases.size() > 1 ? phases[1].name : "all";
  std::vector<Row> rows;
  // The longest chain gives the order.
  std::vector<PageSetup> ordered = setups;
  cold_sort(ordered, std::greater{}, [](const PageSetup& each) { return each.gauges.size(); });
  for (const PageSetup& setup : ordered) {
    for (const Gauge& gauge : setup.gauges) {
      Row row{gauge.title, {}, gauge.metric};
      for (const ComparedRun& run : runs)
        row.cells.push_back(gauge_cell(run.summary, gauge, phase));
      if (std::ranges::count(rows, row.title, &Row::title) == 0 && weight_of(gauge, row.cells) > 0)
        rows.push_back(std::move(row));
    }
  }
  std::vector<Row>& table = page.tables[0].rows;
  std::erase_if(table, [&](const Row& each) {
    return std::ranges::count(rows, each.metric, &Row::metric) > 0;
  });
  if (!rows.empty() && phase != "all") table.push_back({phase});
  table.insert(table.end(), rows.begin(), rows.end());

  const auto differs = [](const Row& row) {
    const auto [low, high] =
        std::ranges::minmax(row.cells, {}, [](const Cell& each) { return each.value.value; });
    return high.value > 1.25 * low.value;
  };
  const auto unlike = std::ranges::find_if(rows, differs);
  if (page.findings[0].id != "no_difference" || unlike == rows.end()) return;
  page.findings[0].caveats += fmt::format(" The runs differ in {}.", unlike->title);
  page.bars = {"bars", "", page.tables[0].columns, "", {*unlike}};
}

void add_clauses(const Summary& run, const PageSetup& setup, const std::string& lead, Page& page) {
  const auto tell = [&](const std::string& clause) {
    const std::string text = wording::sentence(lead + clause);
    Findings& all = page.findings;
    const auto is_bullet = [](const Finding& one) { return !one.is_detail && one.id != "note"; };
    if (std::cmp_less(std::ranges::count_if(all, is_bullet), max_findings))
      all.insert(std::ranges::find_if(all, &Finding::is_detail),
                 {.harm = text, .chart = "metrics", .id = "part"});
    else
      page.remarks.push_back(text);
  };
  for (const Gauge& each : setup.clauses) {
    const Cell cell = gauge_cell(run, each, "all");
    const std::size_t mark = each.title.find("{}");
    if (cell.value > 0 && mark != std::string::npos)
      tell(std::string(each.title).replace(mark, 2, cell.text));
  }
  if (const std::string clause = collapse_clause(run); !clause.empty() && !setup.gauges.empty())
    tell(clause);
  Names tiers;
  double calls = 1;
  for (const Gauge& each : setup.gauges) {
    const double retries = gauge_cell(run, each, run.workloads.front().worst_phase().name).value;
    if (each.metric != "retries_per_request" || !(retries > 0.05)) continue;
    tiers.push_back(each.service);
    calls *= 1 + retries;
  }
  if (tiers.size() > 1)
    tell(fmt::format("the retries of {} multiplied each request into {} calls",
                     wording::listed(tiers), wording::rounded(calls, 2)));
}

}  // namespace faultline::findings
