#include "tools/faultline/commands/plot/chart.hpp"

#include <algorithm>

#include "sim/core/escape.hpp"
#include "sim/experiment/refuse.hpp"
#include "sim/experiment/sweep/results.hpp"
#include "sim/summary/look_up.hpp"

#include "tools/faultline/commands/plot/operations.hpp"
#include "tools/faultline/commands/plot/rows.hpp"
#include "tools/faultline/terminal/console.hpp"

namespace faultline::plot {
namespace {

/// What all points assume.
std::vector<std::string> shared_assumptions(const PlotPoints& points) {
  std::vector<std::string> shared = points.all.front().assumptions;
  for (const PlotPoint& point : points.all)
    std::erase_if(
        shared, [&](const auto& each) { return !std::ranges::contains(point.assumptions, each); });
  shared.insert(shared.begin(), points.caveats.begin(), points.caveats.end());
  return shared;
}

/// What all parts of the chart have that belong to this point.
Json part_of(const PlotPoint& point, const std::string& phase) {
  const Json& run = first_run(point.summary);
  const bool cut_short = point.summary.contains("partial") ||
                         std::ranges::any_of(point.summary["workloads"], [](const Json& each) {
                           return member_at(each, {"ended_early"}) == true ||
                                  member_at(each, {"phases", "all", "ended_early", "value"}) > 0;
                         });
  return {{"scenario", point.source},
          {"series", point.series},
          {"phase", phase},
          {"trials", member_at(point.summary, {"seeds"}).size()},
          {"cut_short", cut_short},
          {"overloaded", is_overloaded(point.summary, phase)},
          {"scaled", point.scenario.scaled != nullptr},
          {"duration", seconds(point.scenario.duration)},
          {"interval", seconds(point.scenario.interval)},
          {"faults", member_at(run, {"faults"})},
          {"events", member_at(point.probed.size() == 1 ? point.probed.front() : run, {"events"})},
          {"setup", point.assumptions},
          {"limits", member_at(run, {"bottlenecks", phase})},
          {"bottleneck", member_at(run, {"diagnosis", "bottleneck"})},
          {"capacity_caveat", point.capacity_caveat}};
}

void add_parts(Json& parts, const PlotPoints& points, const PlotPoint& point, std::size_t position,
               const PlotMeasure& measure, const PlotOptions& options) {
  const std::string& name = options.y[position];
  const std::string kind = measure.kind_and_metric().first;
  if (measure.path == "staleness" && first_run(point.summary).contains("sampling"))
    refuse("--cdf staleness", "needs every operation (lower --load, or raise /exact_operations)");
  const PlotMeasure recorded = as_recorded(point, measure);
  const bool by_column = options.x == "time" && !measure.column.empty() &&
                         !is_counted_on_arrival(measure.path) && !measure.path.contains('.');
  if (options.x == "time" && is_counted_on_arrival(measure.path) &&
      recorded.column != measure.column)
    console().warn(
        point.source +
        " counts answers when their requests were sent (run it again to count them on arrival)");
  const std::string& metric = by_column ? recorded.column : recorded.path;
  const Json groups = rows_of(point, measure, options);
  const Json served =
      measure.is_latency() ? rows_of(point, measure.served(), options.without_cdf()) : Json();
  for (const auto& [group, rows] : groups.items()) {
    parts.push_back(part_of(point, phase_of(point, options.phase)));
    parts.back().update(
        {{"of", measure.subject},
         {"group", group},
         {"name", name},
         {"panel", options.panels[position]},
         {"point", &point - points.all.data()},
         {"endpoint", is_one_of(kind, {"get", "put"}) || name == measure.path ? "" : kind},
         {"metric", !options.cdf.empty() && name.ends_with("latency") ? name
                    : name.ends_with("availability")                  ? measure.path
                    : metric.empty()                                  ? name
                                                                      : metric},
         {"unit", std::string(name_of(measure.unit))},
         {"per_second", options.x == "time" && measure.is_counter},
         {"population", is_distributed_over_trials(measure) ? "trials"
                        : measure.column.empty()            ? "requests"
                                                            : "time"},
         {"served", member_at(served, {group})},
         {"rows", rows}});
  }
}

}  // namespace

Json chart_of(const PlotPoints& points, const PlotOptions& options) {
  Json chart = {{"kind", !options.show.empty()  ? options.show
                         : !options.cdf.empty() ? "cdf"
                         : options.by_setting() ? "setting"
                                                : options.x},
                {"title", options.title},
                {"x_title", options.x_title},
                {"y_titles", options.y_titles},
                {"legend", options.legend},
                {"against", options.against.empty() ? Json() : Json(options.panels.back())},
                {"log", options.log},
                {"assumptions", shared_assumptions(points)}};
  Json parts = Json::array();
  std::vector<Json> values;
  for (const PlotPoint& point : points.all) {
    if (!std::ranges::contains(values, point.x)) values.push_back(point.x);
    for (std::size_t i = 0; i < options.y.size(); ++i) {
      for (const PlotMeasure& measure : measures_of(point.scenario, options.y[i], options))
        add_parts(parts, points, point, i, measure, options_for(measure, options));
    }
    if (options.show.empty()) continue;
    for (const Json& shown : point.probed.front().at("shown")) {
      parts.push_back(part_of(point, "all"));
      parts.back().update(shown);
    }
  }
  const auto has_values = [](const Json& part) {
    const auto is_number = [](const Json& row) { return row["value"].is_number(); };
    return std::ranges::any_of(part["rows"], is_number) ||
           std::ranges::any_of(part["served"], is_number);
  };
  const bool is_empty =
      options.show.empty() ? std::ranges::none_of(parts, has_values) : parts.empty();
  if (is_empty) {
    const std::string& name = options.show.empty() ? options.y.front() : options.show;
    const std::map<std::string, std::string> reasons{
        {"capacity",
         "cannot be projected from idle, saturated or failing runs (change --load, or use "
         "faultline capacity)"},
        {"recovery_time", "needs a fault that the clients recover from (add --crash 1)"},
        {"thread_utilisation", "needs a service with a pool of threads (set threads)"},
        {"queue_length",
         "needs requests that wait for a thread or a core (raise --load; a broker has --y "
         "backlog)"},
        {"missed_own_writes",
         "needs clients that read their writes (add --pattern read-your-writes)"}};
    refuse(name, reasons.contains(name)
                     ? reasons.at(name)
                     : "has no value, since nothing that it measures happened in these runs "
                       "(faultline run --verbose shows what has one)");
  }
  chart["parts"] = std::move(parts);
  chart["parameter"] =
      parameter_json(points.x_pointer, points.x_pointer, values, points.all.front().scenario);
  return chart;
}

void write_csv(const Json& chart, const PlotOptions& options, std::ostream& out) {
  out << csv_heading;
  const auto cell = [](const Json& value) {
    return value.is_null() ? ""
                           : csv_field(value.is_string() ? value.get<std::string>() : value.dump());
  };
  for (Json part : chart["parts"]) {
    if (!options.varies_series() && !options.series.empty())
      part[options.series == "region" ? "region" : "series"] = part["group"];
    part.emplace("region", "");
    for (const Json& row : part["rows"]) {
      for (const char* key : {"scenario", "series", "of", "region", "metric", "phase"})
        out << cell(part[key]) << ',';
      for (const char* key : {"x", "value", "low"}) out << cell(row[key]) << ',';
      out << cell(row["high"]) << '\n';
    }
  }
}

}  // namespace faultline::plot
