#include "sim/findings/comparison/study_rows.hpp"

#include <algorithm>

#include "sim/core/lists.hpp"
#include "sim/core/plain_text.hpp"
#include "sim/findings/page_parts.hpp"
#include "sim/scenario/schema/metric_names.hpp"
#include "sim/scenario/schema/metric_ref.hpp"

namespace faultline::findings {
namespace {

/// Over the whole run, a share or a percentile would depend on the time allowed for recovery.
bool is_taken_in_worst_phase(const std::string& path, const std::string& unit) {
  return unit == "fraction" || unit == "rate" || path.starts_with("latency.");
}

Cell number_cell(const Measured& value, const std::string& path, const std::string& unit) {
  if (!value.known()) return {"-"};
  if (path.starts_with("cost.")) return range_cell(value, unit, wording::money);
  Cell cell = value.low < value.high ? interval_cell(value, unit) : range_cell(value, unit);
  const bool is_harm = is_one_of(path, {"outage.longest", "lost_writes", "stale_fraction"});
  if (path == "availability" ? value < 0.99 : is_harm && value > 0) cell.tone = Tone::bad;
  return cell;
}

/// Returns the phase with the lowest availability. If requests were served throughout, a latency
/// is taken where it was highest.
std::string worst_phase_of(const Summary& run, summary::MetricRef metric) {
  const Workload& workload = run.workloads[metric.of];
  if (metric.path == "stale_fraction") return workload.stalest_phase().name;
  metric.phase = workload.worst_phase().name;
  if (!metric.path.starts_with("latency.") || workload.worst_phase().availability < 0.999)
    return metric.phase;
  for (const Summary::Phase& phase : run.phases) {
    const summary::MetricRef other{metric.of, metric.path, phase.name, metric.kind, metric.region};
    if (other.value_in(run) > metric.value_in(run)) metric = other;
  }
  return metric.phase;
}

/// An outage of one endpoint everywhere is also one in each region, and the other way round.
Measured longest_outage_of(const Workload& workload, const summary::MetricRef& metric) {
  const auto overlap = [](const std::string& one, const std::string& other) {
    return one.empty() || other.empty() || one == other;
  };
  Measured longest = 0;
  for (const summary::OutageGroup& each : workload.outages) {
    if (each.side.empty() && !each.is_start_up() && overlap(each.kind, metric.kind) &&
        overlap(each.region, metric.region) && each.longest > longest)
      longest = each.longest;
  }
  return longest;
}

Cell workload_cell(const Summary& run, summary::MetricRef metric) {
  const Workload& workload = run.workloads[metric.of];
  const std::string& path = metric.path;
  const std::string unit(name_of(unit_of_metric(path)));
  if (path.starts_with("cost.")) metric.phase = run.billed_phase();
  if (is_taken_in_worst_phase(path, unit)) metric.phase = worst_phase_of(run, metric);
  const Requests& requests = metric.requests_in(run);
  Measured value = requests.numbers(path);
  if (path == "outage.longest" && requests.operations > 0)
    value =
        &requests == &workload.all() ? metric.value_in(run) : longest_outage_of(workload, metric);
  if (path == "recovery_time" && !value.known() && !workload.recoveries.empty())
    return {.text = "never", .tone = Tone::bad};
  Cell cell = number_cell(value, path, unit);
  if (requests.understates(path)) mark_understated(cell);
  return cell;
}

Cell cell_of(const Summary& run, const summary::MetricRef& metric) {
  if (metric.of.empty()) return number_cell(metric.value_in(run), metric.path, "none");
  if (run.workloads.contains(metric.of)) return workload_cell(run, metric);
  const Service& service = run.services[metric.of];
  Cell cell = service_cell(run, service, "all", metric.path);
  if (is_taken_in_worst_phase(metric.path, cell.unit))
    cell = service_cell(run, service, run.workloads.front().worst_phase().name, metric.path);
  return cell.text.empty() ? Cell{"-"} : cell;
}

/// Returns the workloads, or else the services, that have the metric. An empty name stands for the
/// sum of all services.
Names subjects_in(const Summary& run, const std::string& path, const std::string& of) {
  if (!of.empty()) return {of};
  if (path == "lost_writes") return {""};
  if (path.starts_with("cost.")) return {run.workloads.front().name};
  if (std::ranges::contains(workload_metrics(), path) ||
      run.workloads.front().all().numbers.contains(path))
    return collect(run.workloads, &Workload::name);
  Names found;
  for (const Service& each : run.services) {
    if (each.all().numbers.contains(path)) found.push_back(each.name);
  }
  return found;
}

/// Returns the metric itself, and then the same for each region or endpoint that any run has.
std::vector<summary::MetricRef> splits_of(const ComparedRuns& runs,
                                          const summary::MetricRef& metric, const Names& by) {
  const BuiltinMetric* const builtin = find_builtin_metric(metric.path);
  Names regions;
  Names kinds;
  for (const ComparedRun& run : runs) {
    for (const Workload& workload : run.summary.workloads) {
      for (const Requests& each : workload.all().regions) add_once(regions, each.name);
      for (const Requests& each : workload.all().kinds) add_once(kinds, each.name);
    }
  }
  const auto splits = [&](const char* name, const Names& all, const std::string& given) {
    return builtin != nullptr && builtin->grouped && given.empty() && all.size() > 1 &&
                   std::ranges::contains(by, name)
               ? all
               : Names{given};
  };
  std::vector all{metric};
  for (const std::string& kind : splits("endpoint", kinds, metric.kind)) {
    for (const std::string& region : splits("region", regions, metric.region)) {
      if (kind != metric.kind || region != metric.region)
        all.push_back({metric.of, metric.path, metric.phase, kind, region});
    }
  }
  return all;
}

}  // namespace

summary::MetricRef split_path(const std::string& path) {
  summary::MetricRef metric{"", path};
  const BuiltinMetric* const builtin = find_builtin_metric(path);
  if (builtin == nullptr || !(path.starts_with("regions.") || path.starts_with("kinds.")))
    return metric;
  metric.path = builtin->path;
  // The name of an endpoint may have dots.
  const std::string scope = "." + path.substr(0, path.size() - metric.path.size() - 1);
  constexpr std::string_view regions = ".regions.";
  constexpr std::string_view kinds = ".kinds.";
  const std::size_t kind_at = std::min(scope.find(kinds), scope.size());
  if (kind_at > 0) metric.region = scope.substr(regions.size(), kind_at - regions.size());
  if (kind_at < scope.size()) metric.kind = scope.substr(kind_at + kinds.size());
  return metric;
}

std::string title_of(const summary::MetricRef& metric, const std::string& workload,
                     const std::string& service) {
  const BuiltinMetric* const builtin = find_builtin_metric(metric.path);
  std::string title = builtin != nullptr ? builtin->title : wording::in_words(metric.path);
  if (metric.path.starts_with("latency.p")) title = builtin->heading;
  if (metric.path.starts_with("cost.")) {
    const std::string item = wording::in_words(metric.path.substr(metric.path.find('.') + 1));
    title = item == "monthly" ? "monthly cost" : "cost: " + item;
  }
  const std::string kind = is_one_of(metric.kind, {"get", "put"})
                               ? wording::operations_of_kind(metric.kind)
                               : metric.kind;
  for (const auto& [word, name] :
       {std::pair(" of ", kind), {" of ", service}, {" for ", workload}, {" in ", metric.region}}) {
    if (!name.empty()) title += word + name;
  }
  return title;
}

Names usual_metrics(const std::vector<StudiedCondition>& conditions) {
  Names names = paths_of_view("study");
  for (const StudiedCondition& condition : conditions) {
    for (const ComparedRun& run : condition.runs) {
      for (const summary::RunHarm& each : harms_of(run.summary)) {
        if (each.group == summary::HarmClass::loss ||
            each.group == summary::HarmClass::wrong_answers)
          add_once(names, each.quantity.path);
      }
    }
  }
  return names;
}

std::vector<Row> rows_of_metric(const ComparedRuns& runs, const std::string& metric,
                                const Names& by) {
  const std::size_t of_at = metric.find(" of ");
  const std::string of = of_at == std::string::npos ? "" : metric.substr(of_at + 4);
  const summary::MetricRef whole = split_path(expand_metric_alias(metric.substr(0, of_at)));
  const auto own =
      collect(runs, [&](const auto& run) { return subjects_in(run.summary, whole.path, of); });
  // Designs may give their one workload, or their one service with this metric, different names.
  const bool has_one =
      of.empty() && std::ranges::all_of(own, [](const Names& each) { return each.size() < 2; });
  Names subjects;
  for (const Names& names : own) {
    for (const std::string& each : names) add_once(subjects, has_one ? "" : each);
  }
  std::vector<Row> rows;
  for (const std::string& subject : subjects) {
    const bool is_workload =
        any_run(runs, [&](const Summary& run) { return run.workloads.contains(subject); });
    for (summary::MetricRef each : splits_of(runs, whole, by)) {
      Row row{.title = title_of(each, is_workload ? subject : "", is_workload ? "" : subject),
              .metric = whole.path};
      if (whole.path.starts_with("cost.") && runs[0].summary.cost)
        row.title += " (" + runs[0].summary.cost->currency + ")";
      for (std::size_t i = 0; i < runs.size(); ++i) {
        each.of = has_one && !own[i].empty() ? own[i][0] : subject;
        row.cells.push_back(own[i].empty() ? Cell{"-"} : cell_of(runs[i].summary, each));
      }
      if (std::ranges::any_of(row.cells, [](const Cell& cell) { return cell.text != "-"; }))
        rows.push_back(std::move(row));
    }
  }
  return rows;
}

std::optional<Row> worst_place_row(const ComparedRuns& runs) {
  Row row{.title = "  in the worst place", .metric = "regions.worst.availability"};
  bool is_uneven = false;
  for (const ComparedRun& run : runs) {
    Measured least;
    for (const Workload& each : run.summary.workloads) {
      const Measured own = each.worst_phase().least_served().availability;
      is_uneven |= own < each.worst_phase().availability - 0.05;
      if (!least.known() || own < least) least = own;
    }
    row.cells.push_back(number_cell(least, "availability", "fraction"));
  }
  return is_uneven ? std::optional(row) : std::nullopt;
}

}  // namespace faultline::findings
