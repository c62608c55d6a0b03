#include "tools/faultline/commands/plot/measures.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "models/catalog.hpp"
#include "sim/core/lists.hpp"
#include "sim/core/plain_text.hpp"
#include "sim/core/text.hpp"
#include "sim/experiment/refuse.hpp"
#include "sim/experiment/trials/trials.hpp"
#include "sim/scenario/prices/pricing.hpp"
#include "sim/scenario/schema/builtin_metrics.hpp"
#include "sim/scenario/schema/metric_names.hpp"

#include "tools/faultline/commands/plot/events.hpp"
#include "tools/faultline/commands/plot/operations.hpp"
#include "tools/faultline/what_if/names.hpp"

namespace faultline::plot {
namespace {

std::string series_of(const std::string& path) {
  const BuiltinMetric* metric = find_builtin_metric(path);
  return metric != nullptr && metric->path == path ? metric->series : "";
}

/// Returns the owners with the metrics that only a chart can show: curves and distributions.
MetricOwners plotted_owners(const Scenario& scenario, const PlotOptions& options) {
  MetricOwners owners = metric_owners(scenario);
  for (MetricOwner& each : owners) {
    std::vector<std::string>& paths = each.paths;
    if (!each.is_service) paths.insert(paths.end(), {"fresh_reads", "staleness"});
    if (!each.is_service && options.splits_clients()) paths.emplace_back("lost_writes");
    if (each.is_service) paths.emplace_back("queue_length");
    if (each.is_service && has_replicas(*each.service->model, each.service->parameters.get()))
      paths.insert(paths.end(), {"diverged_keys", "leaders", "election_time"});
  }
  if ((options.by_member() || options.splits_nodes()) && options.of.empty())
    prefer(owners, [](const auto& each) { return each.is_service && each.service->copies > 1; });
  return owners;
}

PlotMeasure service_measure(const NamedMetric& named, const ServiceSettings& service) {
  const std::string& path = named.metric;
  const bool in_phases = !is_one_of(path, {"queue_length", "diverged_keys", "leaders"});
  PlotMeasure measure{in_phases ? path : "", in_phases ? series_of(path) : path, service.name, true,
                      named.unit};
  const Figures figures = service.model->figures(service.parameters.get());
  measure.is_counter =
      is_one_of(path, {"messages", "bytes", "requests"}) || counter_named(figures, path) != nullptr;
  measure.is_sampled = measure.is_counter || path == "imbalance" ||
                       std::ranges::any_of(figures.ratios(), [&](const Ratio& each) {
                         return each.figure == path && !each.quantile;
                       });
  for (const auto& [figure, style] : figures.styles()) {
    if (figure == path && !style.chart.empty()) measure.column = path;
  }
  return measure;
}

[[noreturn]] void refuse_metric(const Scenario& scenario, const MetricOwners& owners,
                                const std::string& name, const PlotOptions& options) {
  std::vector<std::string> known =
      options.of.empty() ? plotted_metrics() : std::vector<std::string>();
  for (const MetricOwner& each : owners) {
    if (options.of.empty() || options.of == each.name) known.append_range(each.paths);
  }
  if (known.empty())
    refuse("--of " + options.of,
           fmt::format("{} has no such workload or service ({})", scenario.name,
                       what_if::nearest_three(options.of, collect(owners, &MetricOwner::name))));
  if (is_cost_metric(name)) known = cost_metrics();
  std::erase(known, name);
  std::string owner;
  for (const Model* model : catalog()) {
    const Figures figures = model->figures(model->make_parameters().get());
    const auto is_it = [&](const auto& each) { return each.first == expand_metric_alias(name); };
    if (owner.empty() && std::ranges::any_of(figures.styles(), is_it))
      owner = fmt::format("; it is a metric of {0}: faultline models {0}", model->name());
  }
  refuse(
      (options.cdf.empty() ? "--y " : "--cdf ") + name,
      fmt::format("{} has no such metric ({}{})", options.of.empty() ? scenario.name : options.of,
                  what_if::nearest_three(name, known), owner));
}

}  // namespace

std::vector<std::string> plotted_metrics() {
  std::vector<std::string> names{"fresh_reads"};
  names.append_range(member_names(metric_aliases()));
  names.append_range(workload_metrics());
  return names;
}

std::vector<PlotMeasure> measures_of(const Scenario& scenario, const std::string& name,
                                     const PlotOptions& options) {
  if (is_cost_metric(name) && !scenario.pricing)
    refuse("--y " + name, "needs prices (add --set /prices=aws)");
  // A broker's queue is what its consumers have yet to take.
  const bool is_backlog = name == "queue_length" && options.of.empty() &&
                          is_broker(*scenario.services[target_of(scenario, 0)].model);
  const MetricOwners owners = plotted_owners(scenario, options);
  std::vector<PlotMeasure> found;
  for (const NamedMetric& named : find_metric(owners, is_backlog ? "backlog" : name, options.of)) {
    if (named.of_service) {
      found.push_back(service_measure(
          named, *std::ranges::find(scenario.services, named.of, &ServiceSettings::name)));
      continue;
    }
    const std::string& path = named.metric;
    const Unit unit = path == "fresh_reads" ? Unit::fraction
                      : path == "staleness" ? Unit::duration
                                            : named.unit;
    found.push_back(
        {path, series_of(path), named.of, false, unit, unit == Unit::none && path != "attempts"});
    if (options.x == "time" && path.starts_with("staleness.time_"))
      found.back().column = "staleness" + path.substr(path.find('_'));
  }
  if (found.empty()) refuse_metric(scenario, owners, name, options);
  return found;
}

std::pair<std::string, std::string> PlotMeasure::kind_and_metric() const {
  for (std::size_t i = known_operation_kinds(); i-- > 0;) {
    const std::string kind(name_of(static_cast<OperationKind>(i)));
    const std::string prefix = "kinds." + kind + ".";
    if (path.starts_with(prefix)) return {kind, path.substr(prefix.size())};
  }
  return {"", path};
}

Json::json_pointer PlotMeasure::pointer(const std::string& phase, const std::string& region) const {
  return Json::json_pointer(pointer_to(
      subject, phase, region.empty() ? path : "regions." + region + "." + path, of_service));
}

PlotMeasure PlotMeasure::served() const {
  const std::string share = path.substr(0, path.rfind("latency.")) + "availability";
  return {share, series_of(share), subject, false, Unit::fraction};
}

std::vector<std::string> subjects_shown(const Scenario& scenario, const PlotOptions& options) {
  std::vector<std::string> names;
  const bool of_clients = options.show == "operations";
  for (const WorkloadSettings& each : scenario.workloads) {
    if (of_clients) names.push_back(each.name);
  }
  for (const ServiceSettings& each : scenario.services) {
    if (!of_clients && has_replicas(*each.model, each.parameters.get())) names.push_back(each.name);
  }
  if (names.empty())
    refuse("--show " + options.show,
           scenario.name + " has no replicated store (use --show operations)");
  if (options.of.empty()) return names;
  if (!std::ranges::contains(names, options.of))
    refuse("--of " + options.of, fmt::format("has nothing of this kind to show ({})",
                                             what_if::nearest_three(options.of, names)));
  return {options.of};
}

PlotOptions options_for(const PlotMeasure& measure, PlotOptions options) {
  if (is_diluted_over_time(measure.path, measure.unit)) options.phase = options.phase_of_shares;
  return options;
}

bool needs_probe(const PlotMeasure& measure, const PlotOptions& options) {
  if (options.x == "since_write" || options.series == "side" || options.splits_nodes()) return true;
  const bool by_region = options.series == "region";
  if (!options.cdf.empty()) return by_region || measure.kind_and_metric().second != "latency.mean";
  if (options.x != "time")
    return by_region && !std::ranges::contains(grouped_metrics(), measure.path);
  return measure.column.empty() ||
         (by_region && !is_one_of(measure.path, {"goodput", "throughput", "availability",
                                                 "latency.p50", "latency.p99"}));
}

bool is_distributed_over_trials(const PlotMeasure& measure) {
  return measure.column.empty() && measure.path != "staleness" &&
         measure.kind_and_metric().second != "latency.mean";
}

void check_measure(const PlotPoint& point, const PlotMeasure& measure, const std::string& name,
                   const PlotOptions& options) {
  const bool is_cdf = !options.cdf.empty();
  const auto require = [&](bool holds, const std::string& problem) {
    if (!holds) refuse((is_cdf ? "--cdf " : "--y ") + name, problem);
  };
  const std::string metric = measure.kind_and_metric().second;
  const bool of_operations = !measure.of_service && is_metric_of_operations(metric);
  const std::string usual = "availability, goodput, p50, p99, stale_reads, lost_writes";
  require((options.x == "since_write") == (metric == "fresh_reads"),
          "does not fit this axis (--y fresh_reads and --x since_write go together)");
  require(is_cdf || !is_one_of(metric, {"election_time", "staleness"}),
          "is a distribution (use --cdf " + name + ")");
  require(metric != "election_time" || !point.scenario.faults.empty(),
          "needs a fault (add --crash leader)");
  require(!is_cdf || (metric != "capacity" && !measure.path.ends_with(".goodput")),
          "has no distribution (use --y " + name + ")");
  if (options.splits_clients()) {
    require(is_cdf ? is_one_of(metric, {"latency.mean", "staleness"})
                   : of_operations || metric == "fresh_reads" || !needs_probe(measure, options),
            fmt::format("is not measured by {} (use {})", options.series,
                        is_cdf ? "latency or staleness" : usual));
  }
  require(!options.splits_nodes() || (metric == "request_rate" && options.x == "time"),
          fmt::format("has no line for each {} (use --y load --x time)", options.series));
  require(!options.by_member() || metric == "request_rate",
          "is not recorded by " + options.x + " (use --y load)");
  if (options.x == "time") {
    require(of_operations || measure.is_sampled || !measure.column.empty(),
            "has one value for each phase (use --x scenario; over time there are " + usual +
                ", lag, load, cpu, messages and a model's counters)");
  } else {
    require(is_cdf || !measure.path.empty(), "is recorded only over time (use --x time)");
  }
  if (!needs_probe(measure, options)) return;
  require(point.summary.is_null(),
          "is not in stored results in this form (name the scenario, such as the folder's "
          "scenario.json)");
  require(
      !point.scenario.scaled || measure.unit == Unit::fraction || measure.unit == Unit::duration,
      "is not extrapolated in this form (remove --scale)");
}

}  // namespace faultline::plot
