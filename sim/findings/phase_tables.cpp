// The tables with all metrics of a run or of its trials.
#include <map>

#include "sim/check/history/operation.hpp"
#include "sim/findings/page_parts.hpp"
#include "sim/findings/topics.hpp"
#include "sim/scenario/schema/metric_names.hpp"

namespace faultline::findings {
namespace {

using CellOfMetric = std::function<Cell(const BuiltinMetric&)>;

/// Fills the rows of `table` with a column for each metric. Anomalies that never occurred get none.
Table with_metrics(Table table, const std::vector<CellOfMetric>& rows) {
  for (const BuiltinMetric& metric : metrics_of_view("run")) {
    std::vector<Cell> cells;
    cells.reserve(rows.size());
    for (const CellOfMetric& cell_of : rows) cells.push_back(cell_of(metric));
    table.add_column(metric.heading, cells, metric.anomaly);
  }
  return table;
}

/// The rows are the phases of one workload, or several workloads of a run without faults.
Table workload_table(const Summary& run, const std::vector<const Workload*>& workloads) {
  const bool is_alone = workloads.size() == 1;
  Table table{"phases", "workload"};
  if (is_alone) {
    table.of = workloads[0]->name;
    table.title = table.of + joined_by("->", workloads[0]->target);
  }
  const std::vector<PhaseGroup> groups = phase_groups(run, table);
  std::vector<CellOfMetric> rows;
  for (const Workload* workload : workloads) {
    for (const PhaseGroup& group : groups) {
      table.rows.push_back({is_alone ? group.title : workload->name, {}, "", group.in_fault});
      rows.emplace_back([&, workload](const BuiltinMetric& metric) {
        return group.cell(
            [&](const std::string& phase) { return request_cell(run, *workload, phase, metric); });
      });
    }
    const auto add_parts = [&](const summary::Named<Requests>& parts) {
      for (const Requests& part : parts) {
        table.rows.push_back({"  " + part.name});
        rows.emplace_back([&run, &part, workload](const BuiltinMetric& metric) {
          return request_cell(run, *workload, "all", metric, &part);
        });
      }
    };
    if (regions_differ(workload->all())) add_parts(workload->all().regions);
    add_parts(workload->all().tenants);
  }
  return with_metrics(std::move(table), rows);
}

bool is_endpoint(const Requests& kind) {
  for (std::size_t i = 0; i < operation_kinds; ++i) {
    if (kind.name == name_of(static_cast<OperationKind>(i))) return false;
  }
  return kind.goodput.known();
}

Table endpoint_table(const Summary& run, const Workload& workload) {
  Table table{
      "kinds", "endpoint" + joined_by("of", among_several(run, workload)), {}, workload.name};
  std::vector<CellOfMetric> rows;
  for (const Requests& kind : workload.all().kinds) {
    table.rows.push_back({kind.name});
    rows.emplace_back([&](const BuiltinMetric& metric) {
      return request_cell(run, workload, "all", metric, &kind);
    });
  }
  return with_metrics(std::move(table), rows);
}

/// A table with a row for each phase, which is filled column by column.
struct ByPhase {
  Table table;
  std::vector<PhaseGroup> groups;

  ByPhase(const Summary& run, Table empty)
      : table(std::move(empty)), groups(phase_groups(run, table)) {
    for (const PhaseGroup& each : groups) table.rows.push_back({each.title, {}, "", each.in_fault});
  }

  void add(const std::string& heading, const std::function<Cell(const std::string&)>& cell_in) {
    std::vector<Cell> cells;
    cells.reserve(groups.size());
    for (const PhaseGroup& each : groups) cells.push_back(each.cell(cell_in));
    table.add_column(heading, cells, true);
  }
};

Table kind_table(const Summary& run, const Workload& workload) {
  ByPhase by(
      run, {"kinds", "latency" + joined_by("of", among_several(run, workload)), {}, workload.name});
  for (const Requests& kind : workload.all().kinds) {
    for (const char* path : {"latency.p50", "latency.p99"}) {
      const BuiltinMetric& metric = *find_builtin_metric(path);
      by.add(kind_name(kind.name) + " " + metric.heading, [&](const std::string& phase) {
        return request_cell(run, workload, phase, metric, &workload.phases[phase].kinds[kind.name]);
      });
    }
  }
  return by.table;
}

Table service_table(const Summary& run, const Service& service) {
  ByPhase by(run, {"service", "", {}, service.name});
  Names metrics = service.headline_metrics();
  // Results before 0.4.0 count lost writes by service only.
  if (!run.workloads.front().all().rolled_back_writes.known()) metrics.emplace_back("lost_writes");
  for (const std::string& metric : metrics) {
    by.add(wording::in_words(metric),
           [&](const std::string& phase) { return service_cell(run, service, phase, metric); });
  }
  return by.table;
}

}  // namespace

bool regions_differ(const Requests& phase, const std::string& kind) {
  double fastest = NAN;
  double slowest = NAN;
  for (const Requests& region : phase.regions) {
    const Requests& own = kind.empty() ? region : region.kinds[kind];
    fastest = std::fmin(fastest, own.latency.p50);
    slowest = std::fmax(slowest, own.latency.p50);
  }
  return slowest >= 1.5 * fastest && slowest - fastest >= 0.005;
}

std::string kind_name(const std::string& kind) {
  return kind == "get" ? "read" : (kind == "put" ? "write" : kind);
}

Cell PhaseGroup::cell(const std::function<Cell(const std::string&)>& cell_in) const {
  if (phases.size() == 1) return cell_in(phases[0]);
  std::vector<Cell> cells;
  for (const std::string& phase : phases) {
    if (Cell own = cell_in(phase); own.value.known()) cells.push_back(std::move(own));
  }
  if (cells.empty()) return {};
  Measured all = 0;
  all.min = all.max = cells[0].value;
  for (const Cell& each : cells) {
    all.value += each.value;
    all.min = std::fmin(all.min, each.value);
    all.max = std::fmax(all.max, each.value);
  }
  all.value /= static_cast<double>(cells.size());
  Cell range = range_cell(all, cells[0].unit);
  if (std::ranges::any_of(cells, &Cell::understated)) mark_understated(range);
  if (std::ranges::any_of(cells, &Cell::is_lower_bound)) mark_lower_bound(range);
  if (std::ranges::contains(cells, Tone::bad, &Cell::tone)) range.tone = Tone::bad;
  return range;
}

std::vector<PhaseGroup> phase_groups(const Summary& run, Table& table) {
  constexpr std::size_t max_rows = 12;
  std::vector<PhaseGroup> groups;
  std::map<std::pair<bool, Names>, std::size_t> rows;
  Names latest_faults;
  for (const Summary::Phase& phase : run.phases) {
    const bool in_fault = !phase.faults.empty();
    if (in_fault) latest_faults = phase.faults;
    const auto [row, is_new] = rows.emplace(std::pair(in_fault, latest_faults), groups.size());
    if (is_new || !phase.from.known() || run.phases.size() <= max_rows) {
      groups.push_back({phase.name, {phase.name}, in_fault});
      continue;
    }
    PhaseGroup& group = groups[row->second];
    group.phases.push_back(phase.name);
    group.title = fmt::format("{}, {} times", group.phases[0], group.phases.size());
  }
  if (groups.size() < run.phases.size())
    table.notes.emplace_back("A repeated phase shows the range over its occurrences.");
  if (groups.size() > 2 * max_rows) {
    groups.resize(2 * max_rows);
    table.notes.emplace_back("Later phases are only in result.json.");
  }
  if (groups.size() != 1) groups.push_back({"all", {"all"}});
  return groups;
}

Cell request_cell(const Summary& run, const Workload& workload, const std::string& phase,
                  const BuiltinMetric& metric, const Requests* part) {
  const Requests& requests = part != nullptr ? *part : workload.phases[phase];
  Measured value = requests.numbers(metric.path);
  if (part == nullptr && metric.path == "outage.longest") value = workload.longest_outage_in(phase);
  // Before 0.10, the interval of "availability" was that of `success_fraction`.
  const Measured within_run = workload.intervals(phase).numbers(metric.path);
  const bool has_interval = part == nullptr && std::abs(within_run - value) <= 1e-9 * value &&
                            within_run.high - within_run.low > 0.002 * value;
  // A rate has its unit in its heading.
  const std::string unit(name_of(metric.unit == Unit::rate ? Unit::none : metric.unit));
  Cell cell = has_interval || run.trials.known()
                  ? interval_cell(has_interval ? within_run : value, unit)
                  : range_cell(value, unit);
  cell.unit = name_of(metric.unit);
  if (metric.path == "availability" ? value < 0.99 : metric.anomaly && value > 0)
    cell.tone = Tone::bad;
  if (requests.understates(metric.path)) mark_understated(cell);
  return cell;
}

Cell service_cell(const Summary& run, const Service& service, const std::string& phase,
                  const std::string& metric) {
  const summary::MetricStyle& style = service.metrics[metric];
  const Measured value = service.phases[phase].numbers(metric);
  const std::string unit(style.unit.empty() ? name_of(unit_of_metric(metric)) : style.unit);
  Cell cell = run.trials.known() ? interval_cell(value, unit) : range_cell(value, unit);
  if (value > 0 && style.type == "counter" && style.better == "less") cell.tone = Tone::bad;
  if (value.known() && std::ranges::contains(service.understated_percentiles(phase), metric))
    mark_lower_bound(cell);
  return cell;
}

Tables phase_tables(const Summary& run) {
  Tables tables;
  std::vector<const Workload*> active;
  Names idle;
  for (const Workload& each : run.workloads) {
    if (each.all().operations == 0 && run.workloads.size() > 1)
      idle.push_back(each.name);
    else
      active.push_back(&each);
  }
  if (run.phases.size() < 2 || active.empty()) tables.push_back(workload_table(run, active));
  for (const Workload* each : active) {
    if (run.phases.size() >= 2) tables.push_back(workload_table(run, {each}));
    const auto& kinds = each->all().kinds;
    if (kinds.size() > 1)
      tables.push_back(
          (std::ranges::any_of(kinds, is_endpoint) ? endpoint_table : kind_table)(run, *each));
  }
  if (!idle.empty())
    tables[0].notes.push_back("No operations after the warm-up: " + wording::listed(idle) + ".");
  for (const Service& each : run.services) {
    if (Table own = service_table(run, each); !own.columns.empty())
      tables.push_back(std::move(own));
  }
  return tables;
}

Cell held_cell(const Summary& trials, const summary::Check& check) {
  if (!check.held.known()) return {"unknown"};
  const double decided = trials.trials - check.unknown.value_or(0);
  return {fmt::format("{:.0f} of {:.0f}{}", check.held * decided, decided,
                      check.valid_in_sample > 0 ? ", in a sample" : ""),
          check.held,
          "fraction",
          check.held.low,
          check.held.high,
          check.violated() ? Tone::bad : Tone::plain};
}

Table held_table(const Summary& trials) {
  Table table{"checks", "check", {"not violated in", "95 % confidence interval"}};
  for (const summary::Check& check : trials.checks) {
    const Cell held = held_cell(trials, check);
    const std::string interval = fmt::format("{:.0f} to {:.0f} %", 100 * held.low, 100 * held.high);
    table.rows.push_back(
        {wording::in_words(check.name), {held, {held.value.known() ? interval : ""}}});
  }
  return table;
}

}  // namespace faultline::findings
