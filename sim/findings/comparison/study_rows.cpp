#include "sim/findings/comparison/study_rows.hpp"

#include <algorithm>
#include <map>
#include <ranges>

#include "sim/core/lists.hpp"
#include "sim/core/plain_text.hpp"
#include "sim/findings/page_parts.hpp"
#include "sim/scenario/schema/metric_names.hpp"
#include "sim/scenario/schema/metric_ref.hpp"

namespace faultline::findings {
namespace {

Cell number_cell(const Measured& value, const std::string& path, const std::string& unit) {
  if (!value.known()) return {"-"};
  if (path.starts_with("cost.")) return range_cell(value, unit, wording::money);
  Cell cell = value.low < value.high ? interval_cell(value, unit) : range_cell(value, unit);
  const bool is_harm = is_one_of(path, {"outage.longest", "lost_writes", "stale_fraction"});
  if (path == "availability" ? value < 0.99 : is_harm && value > 0) cell.tone = Tone::bad;
  return cell;
}

/// Returns the phase in which `value_in` is worst, or "all" if the length of a run does not matter.
/// A metric that is neither good nor bad is worst where it is furthest from the first phase.
std::string worst_phase_of(const Summary& run, const std::string& path, Unit unit,
                           std::string_view better, const auto& value_in) {
  if (!is_diluted_over_time(path, unit)) return "all";
  return worst_phase(collect(run.phases, &Summary::Phase::name),
                     [&](const std::string& phase) -> double {
                       const double value = value_in(phase).value;
                       if (!better.empty()) return better == "more" ? -value : value;
                       return std::abs(value - value_in(run.phases[0].name).value_or(0));
                     });
}

std::string_view better_of(const std::string& path) {
  const BuiltinMetric* const builtin = find_builtin_metric(path);
  if (builtin == nullptr || builtin->better == MetricStyle::Better::neither) return "";
  return builtin->better == MetricStyle::Better::more ? "more" : "less";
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
  const Unit unit = unit_of_metric(path);
  const auto requests_in = [&](const std::string& phase) -> const Requests& {
    summary::MetricRef own = metric;
    own.phase = phase;
    return own.requests_in(run);
  };
  const auto value_in = [&](const std::string& phase) -> Measured {
    const Requests& own = requests_in(phase);
    const bool has_no_answer = path.starts_with("latency.") && own.operations > 0 && own.ok == 0;
    return has_no_answer && !own.numbers(path).known() ? Measured(INFINITY) : own.numbers(path);
  };
  metric.phase = path.starts_with("cost.")
                     ? run.billed_phase()
                     : worst_phase_of(run, path, unit, better_of(path), value_in);
  if (std::isinf(value_in(metric.phase).value)) return {.text = "no answer", .tone = Tone::bad};
  const Requests& requests = metric.requests_in(run);
  Measured value = requests.numbers(path);
  if (path == "outage.longest" && requests.operations > 0 && metric.tenant.empty())
    value =
        &requests == &workload.all() ? metric.value_in(run) : longest_outage_of(workload, metric);
  if (path == "recovery_time" && !value.known() && !workload.recoveries.empty())
    return {.text = "never", .tone = Tone::bad};
  Cell cell = number_cell(value, path, std::string(name_of(unit)));
  // A percentile that hides failures in one phase may be the worst one.
  const auto hides_failures = [&](const Summary::Phase& each) {
    return each.name != "before" && requests_in(each.name).understates(path);
  };
  if (requests.understates(path) || std::ranges::any_of(run.phases, hides_failures))
    mark_understated(cell);
  return cell;
}

Cell cell_of(const Summary& run, const summary::MetricRef& metric) {
  if (run.workloads.contains(metric.of)) return workload_cell(run, metric);
  const Service& service = run.services[metric.of];
  const std::string path =
      metric.region.empty() ? metric.path : "regions." + metric.region + "." + metric.path;
  const summary::MetricStyle& style = service.metrics[path];
  const std::string phase = worst_phase_of(
      run, path, is_one_of(style.unit, {"rate", "fraction"}) ? Unit::rate : unit_of_metric(path),
      style.better.empty() ? better_of(path) : style.better,
      [&](const std::string& each) { return service.phases[each].numbers(path); });
  const Cell cell = service_cell(run, service, phase, path);
  return cell.text.empty() ? Cell{"-"} : cell;
}

void add_paths(Names& paths, const std::string& scope, const Requests& requests) {
  for (const auto& [path, value] : requests.numbers) paths.push_back(scope + path);
  for (const std::string& path : scope.empty() ? workload_metrics() : grouped_metrics())
    paths.push_back(scope + path);
  for (const Requests& each : requests.kinds)
    add_paths(paths, scope + "kinds." + each.name + ".", each);
  for (const Requests& each : requests.regions)
    add_paths(paths, "regions." + each.name + ".", each);
  for (const Requests& each : requests.tenants)
    add_paths(paths, "tenants." + each.name + ".", each);
}

Names regions_of(const Summary& run) {
  Names regions;
  for (const Workload& workload : run.workloads)
    regions.append_range(collect(workload.all().regions, &Requests::name));
  return regions;
}

/// A stored study has results, and no scenarios.
MetricOwners owners_in_result(const Summary& run) {
  MetricOwners owners;
  for (const Workload& workload : run.workloads) {
    MetricOwner& owner = owners.emplace_back(workload.name);
    add_paths(owner.paths, "", workload.all());
    owner.regions = collect(workload.all().regions, &Requests::name);
    owner.kinds = collect(workload.all().kinds, &Requests::name);
    for (const std::string& kind : owner.kinds) {
      if (kind == "get" || std::ranges::contains(workload.read_endpoints, kind))
        owner.reads.push_back(kind);
      else if (!is_one_of(kind, {"scan", "query", "insert", "read_modify_write", "transaction"}))
        owner.writes.push_back(kind);
    }
  }
  for (const Service& each : run.services) {
    MetricOwner& owner =
        owners.emplace_back(each.name, true, keys_in(each.all().numbers), regions_of(run));
    if (each.size == 0 && !each.embedded) owner.part_of = each.name.substr(0, each.name.rfind('.'));
  }
  return owners;
}

/// Returns the metric itself, and then the same for each region, endpoint or tenant of its
/// workload.
std::vector<summary::MetricRef> splits_of(const Summary& run, const summary::MetricRef& metric,
                                          const Names& by) {
  std::vector all{metric};
  const BuiltinMetric* const builtin = find_builtin_metric(metric.path);
  if (builtin == nullptr || !builtin->grouped || !run.workloads.contains(metric.of) ||
      !metric.tenant.empty())
    return all;
  const Requests& requests = run.workloads[metric.of].all();
  const auto splits = [&](const char* name, const auto& groups, const std::string& given) {
    return given.empty() && groups.size() > 1 && std::ranges::contains(by, name)
               ? collect(groups, &Requests::name)
               : Names{given};
  };
  for (const std::string& kind : splits("endpoint", requests.kinds, metric.kind)) {
    for (const std::string& region : splits("region", requests.regions, metric.region)) {
      if (kind != metric.kind || region != metric.region)
        all.push_back({metric.of, metric.path, metric.phase, kind, region});
    }
  }
  for (const std::string& tenant :
       splits("tenant", requests.tenants, metric.kind + metric.region)) {
    if (tenant != metric.kind + metric.region)
      all.push_back({.of = metric.of, .path = metric.path, .tenant = tenant});
  }
  return all;
}

}  // namespace

RegionalName regional_name(const Summary& run, const std::string& name) {
  const RegionalName own(name, regions_of(run));
  // Instances take the place of the whole, so a run never has both.
  const bool has_whole = run.workloads.contains(own.whole) || run.services.contains(own.whole);
  return has_whole ? RegionalName(name, {}) : own;
}

summary::MetricRef split_path(const std::string& path) {
  summary::MetricRef metric{"", path};
  const BuiltinMetric* const builtin = find_builtin_metric(path);
  const std::string group = path.substr(0, path.find('.'));
  if (builtin == nullptr || !is_one_of(group, {"regions", "kinds", "tenants"})) return metric;
  metric.path = builtin->path;
  // The name of an endpoint may have dots.
  const std::string scope = "." + path.substr(0, path.size() - metric.path.size() - 1);
  if (group == "tenants")
    return {.of = "", .path = metric.path, .tenant = scope.substr(group.size() + 2)};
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
                               : metric.kind + metric.tenant;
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
  const auto found = collect(
      runs, [&](const auto& run) { return find_metric(owners_in_result(run.summary), metric); });
  // Designs may give their one workload, or their one service with this metric, different names.
  bool is_named = false;
  for (const auto& [run, own] : std::views::zip(runs, found)) {
    for (const NamedMetric& each : own) {
      is_named |= metric.contains(" of " + regional_name(run.summary, each.of).whole) ||
                  (metric != "lost_writes" && regional_name(run.summary, each.of).whole !=
                                                  regional_name(run.summary, own[0].of).whole);
    }
  }
  std::vector<Row> rows;
  for (std::size_t i = 0; i < runs.size(); ++i) {
    const Summary& run = runs[i].summary;
    std::map<std::string, Measured> totals;
    for (const NamedMetric& named : found[i]) {
      const auto [whole, region] = regional_name(run, named.of);
      const bool is_summed =
          metric == "lost_writes" ||
          (!region.empty() && !std::ranges::contains(by, "region") && !metric.ends_with(region) &&
           run.services[named.of].metrics[named.metric].type == "counter");
      summary::MetricRef all = split_path(named.metric);
      all.of = named.of;
      for (summary::MetricRef each : splits_of(run, all, by)) {
        Cell cell = cell_of(run, each);
        if (each.region.empty() && !is_summed) each.region = region;
        std::string title = title_of(each, is_named && !named.of_service ? whole : "",
                                     is_named && named.of_service ? whole : "");
        if (each.path.starts_with("cost.") && run.cost) title += " (" + run.cost->currency + ")";
        if (is_summed) {
          Measured& total = totals.try_emplace(title, 0).first->second;
          total = metric == "lost_writes"
                      ? run.total(metric)
                      : Measured(total + run.services[named.of].all().numbers(each.path));
          cell = number_cell(total, each.path, "none");
          if (total > 0 && run.services[named.of].metrics[each.path].better == "less")
            cell.tone = Tone::bad;
        }
        if (cell.text == "-") continue;
        auto row = std::ranges::find(rows, title, &Row::title);
        if (row == rows.end())
          row = rows.insert(
              row, {.title = title, .cells = {runs.size(), Cell{"-"}}, .metric = each.path});
        row->cells[i] = cell;
      }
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
