#include "tools/faultline/commands/plot/measures.hpp"

#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "sim/core/csv.hpp"
#include "sim/core/plain_text.hpp"
#include "sim/experiment/findings/result_view.hpp"
#include "sim/experiment/refuse.hpp"
#include "sim/run/result/caveats.hpp"
#include "sim/scenario/prices/pricing.hpp"
#include "sim/scenario/schema/metric_names.hpp"

#include "tools/faultline/what_if/names.hpp"

namespace faultline::plot {
namespace {

std::map<std::string, std::string> short_metrics() {
  std::map<std::string, std::string> paths{{"availability", "served_fraction"},
                                           {"latency", "latency.mean"},
                                           {"outage", "outage.longest"}};
  for (const std::string name : {"p50", "p90", "p99", "p999", "max"})
    paths[name] = "latency." + name;
  for (const auto& [name, path] : std::map(paths)) {
    paths["read_" + name] = "kinds.get." + path;
    paths["write_" + name] = "kinds.put." + path;
  }
  paths.insert({{"stale_reads", "stale_fraction"},
                {"lag", "replication_lag_mean"},
                {"replication_lag", "replication_lag_mean"},
                {"load", "request_rate"},
                {"capacity", "capacity"},
                {"cpu", "cpu_utilisation"},
                {"cost", "cost.monthly"}});
  return paths;
}

std::string column_of(std::string path) {
  if (path == "replication_lag_mean") return "replication_lag";
  if (path == "throughput") return "goodput";
  std::ranges::replace(path, '.', '_');
  return is_one_of(path, {"served_fraction", "goodput", "operations", "failed", "unknown",
                          "degraded", "latency_p50", "latency_p99", "latency_max", "stale_fraction",
                          "request_rate", "cpu_utilisation", "disk_utilisation",
                          "thread_utilisation", "diverged_keys", "leaders"})
             ? path
             : "";
}

/// `figure` is a number or an estimate.
Json row_at(const Json& x, const Json& figure) {
  return {{"x", x},
          {"value", figure.is_number() ? figure : member_at(figure, {"value"})},
          {"low", member_at(figure, {"low"})},
          {"high", member_at(figure, {"high"})}};
}

Json rows_over_time(const PlotPoint& point, const PlotMeasure& measure) {
  const char* const scope = measure.of_service       ? "service"
                            : measure.region.empty() ? "workload"
                                                     : "region";
  const std::string name = measure.subject + (measure.region.empty() ? "" : "@" + measure.region);
  Json rows = Json::array();
  CsvScanner scanner(point.over_time);
  try {
    for (CsvRow row; scanner.next(row);) {
      const auto number = [&](std::size_t i) {
        const auto found = i < row.cells.size() ? finite_number(row.cells[i].text) : std::nullopt;
        return found ? Json(*found) : Json();
      };
      if (row.cells.size() > 4 && row.cells[1].text == scope && row.cells[2].text == name &&
          row.cells[3].text == measure.column && number(0) >= seconds(point.scenario.warmup) &&
          number(0) < seconds(point.scenario.duration))
        rows.push_back(
            {{"x", number(0)}, {"value", number(4)}, {"low", number(5)}, {"high", number(6)}});
    }
  } catch (const CsvError&) {
    refuse(point.source, "has a damaged time series (run the scenario again)");
  }
  return rows;
}

}  // namespace

std::vector<std::string> plotted_metrics() {
  std::vector<std::string> names;
  for (const auto& each : short_metrics()) names.push_back(each.first);
  std::ranges::copy(workload_metrics(), std::back_inserter(names));
  return names;
}

std::vector<PlotMeasure> measures_of(const Scenario& scenario, const std::string& name,
                                     const PlotOptions& options) {
  const std::string path = short_metrics().emplace(name, name).first->second;
  const bool by_region = options.series == "region";
  if (by_region && std::ranges::count(grouped_metrics(), path) == 0)
    refuse("--series region", name + " is not measured by region (use availability, p50 or p99)");
  if (is_cost_metric(path) && !scenario.pricing)
    refuse("--y " + name, "needs prices (add --set /prices=aws)");
  if (path == "capacity") {
    if (!options.of.empty()) refuse("--of", "does not apply to capacity (remove it)");
    return {{path, "", scenario.workloads.front().name, false, Unit::rate}};
  }
  const bool only_sharded =
      options.by_member() && options.of.empty() &&
      std::ranges::any_of(scenario.services, [](const auto& each) { return each.copies > 1; });
  std::vector<PlotMeasure> found;
  std::vector<std::string> known =
      options.of.empty() ? plotted_metrics() : std::vector<std::string>();
  std::vector<std::string> subjects;
  const auto offers = [&](const std::string& subject, const std::vector<std::string>& paths) {
    subjects.push_back(subject);
    if (!options.of.empty() && options.of != subject) return false;
    known.insert(known.end(), paths.begin(), paths.end());
    return std::ranges::count(paths, path) > 0;
  };
  for (const WorkloadSettings& workload : scenario.workloads) {
    if (!offers(workload.name, is_cost_metric(path)
                                   ? cost_metrics()
                                   : all_workload_metrics(scenario.topology.regions)))
      continue;
    for (const std::string& region :
         by_region ? scenario.topology.regions : std::vector<std::string>(1))
      found.push_back({path, column_of(path), workload.name, false, unit_of_metric(path), region});
  }
  if (!found.empty()) return found;
  for (const ServiceSettings& service : scenario.services) {
    if (only_sharded && service.copies == 1) continue;
    std::vector<std::string> paths =
        service_metrics(*service.model, service.parameters.get(), scenario.topology.regions);
    const bool in_phases = std::ranges::count(paths, path) > 0;
    if (has_replicas(*service.model, service.parameters.get()))
      paths.insert(paths.end(), {"diverged_keys", "leaders"});
    if (!offers(service.name, paths) || (!service.part_of.empty() && !found.empty())) continue;
    found.push_back({in_phases ? path : "", column_of(path), service.name, true,
                     unit_of_metric(path, &service)});
    const Figures figures = service.model->figures(service.parameters.get());
    for (const auto& [figure, style] : figures.styles()) {
      if (figure == path && !style.chart.empty()) found.back().column = path;
    }
  }
  if (!found.empty()) return found;
  if (known.empty())
    refuse("--of " + options.of,
           fmt::format("{} has no such workload or service ({})", scenario.name,
                       what_if::nearest_three(options.of, subjects)));
  std::erase(known, name);
  refuse("--y " + name,
         fmt::format("{} has no such metric ({})", options.of.empty() ? scenario.name : options.of,
                     what_if::nearest_three(name, known)));
}

std::string as_availability(std::string path) {
  constexpr std::string_view served = "served_fraction";
  if (path.ends_with(served))
    path.replace(path.size() - served.size(), served.size(), "availability");
  return path;
}

PlotMeasure as_recorded(const PlotPoint& point, PlotMeasure measure) {
  if (member_at(point.summary, {"workloads", measure.subject, "phases", "all"})
          .contains("served_fraction"))
    return measure;
  measure.path = as_availability(measure.path);
  measure.column = as_availability(measure.column);
  return measure;
}

Json rows_of(const PlotPoint& point, const PlotMeasure& measure, const PlotOptions& options) {
  if (options.x == "time") return rows_over_time(point, measure);
  Json rows = Json::array();
  if (!options.cdf.empty()) {
    const std::string kind = measure.path.starts_with("kinds.") ? measure.path.substr(6, 3) : "all";
    for (const Json& each :
         member_at(point.summary, {"workloads", measure.subject, "latency_distribution", kind}))
      rows.push_back(row_at(each.at(0), each.at(1)));
    return rows;
  }
  if (options.by_member()) {
    const Json& loads = member_at(point.summary, {"services", measure.subject, "phases",
                                                  phase_of(point, options.phase), options.x});
    for (const auto& [member, load] : loads.items()) rows.push_back(row_at(member, load));
    return rows;
  }
  const std::string region = measure.region.empty() ? "" : "regions." + measure.region + ".";
  std::string pointer =
      pointer_to(measure.subject, phase_of(point, options.phase), region + measure.path);
  if (measure.of_service) pointer.replace(0, pointer.find('/', 1), "/services");
  const auto row = [&](const Json::json_pointer& at) {
    return row_at(point.x, point.summary.contains(at) ? point.summary[at] : Json());
  };
  const Json::json_pointer at(pointer);
  rows.push_back(row(at));
  if (const auto quantile = quantile_named(at)) {
    const Json availability = row(availability_beside(at))["value"];
    rows[0]["understated"] =
        availability.is_number() && failures_exceed_tail(availability.get<double>(), *quantile);
  }
  return rows;
}

}  // namespace faultline::plot
