#include "tools/faultline/commands/plot/plot.hpp"

#include <algorithm>
#include <filesystem>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/core/escape.hpp"
#include "sim/core/plain_text.hpp"
#include "sim/experiment/jobs/outputs.hpp"
#include "sim/experiment/refuse.hpp"
#include "sim/experiment/sweep/results.hpp"
#include "sim/run/result/signatures.hpp"
#include "sim/run/result/write.hpp"
#include "sim/summary/look_up.hpp"

#include "tools/faultline/commands/drawing.hpp"
#include "tools/faultline/commands/plot/measures.hpp"
#include "tools/faultline/terminal/browser.hpp"
#include "tools/faultline/terminal/console.hpp"

namespace faultline {
namespace plot {
namespace {

constexpr std::string_view csv_heading =
    "scenario,series,of,region,metric,phase,x,value,low,high\n";

bool is_plot(const std::string& path) {
  const std::string content = head_of_file(path);
  return content.starts_with(csv_heading) ||
         content.find("Drawn by faultline") != std::string::npos;
}

Json pixels_of(const std::string& size) {
  const std::size_t mark = size.find_first_of("x:");
  double width = finite_number(size.substr(0, mark)).value_or(0);
  double height = mark == std::string::npos ? 0 : finite_number(size.substr(mark + 1)).value_or(0);
  if (height > 0 && size[mark] == ':') {
    width *= 1080 / height;
    height = 1080;
  }
  const auto [shorter, longer] = std::minmax(width, height);
  if (shorter < 200 || longer > std::min(8000.0, 3 * shorter))
    refuse("--size " + size,
           "must be 200 to 8000 pixels a side, at most 3:1 (such as 1600x900 or 4:3)");
  return {std::round(width), std::round(height)};
}

void check_options(const PlotOptions& options) {
  check_jobs(options.run.jobs);
  check_range("--trials", options.run.trials.value_or(1), 1'000);
  if (options.y.empty())
    refuse("plot", "needs a metric (such as --y p99, --y availability or --cdf latency)");
  if (!options.cdf.empty() && options.series == "region")
    refuse("--series region", "does not apply to --cdf (use --series from=us-east-1,eu-west-1)");
  const std::filesystem::path out = options.run.out;
  if (!is_one_of(out.extension().string(), {".svg", ".png", ".pdf", ".csv", ".json"}))
    refuse("--out " + options.run.out,
           "unknown format (end it in .png, .svg, .pdf, .csv or .json)");
  if (std::error_code error;
      is_directory(out, error) || !is_directory(absolute(out).parent_path(), error))
    refuse("--out " + options.run.out, "cannot be written (name a file in a folder that exists)");
}

/// Fills in the defaults of --x and --phase, and refuses what no result could show.
void settle_axes(PlotOptions& options, const PlotPoints& points) {
  std::vector<PlotMeasure> measures;
  for (const PlotPoint& point : points.all) {
    for (const std::string& name : options.y)
      std::ranges::copy(measures_of(point.scenario, name, options), std::back_inserter(measures));
  }
  if (options.x.empty() && options.cdf.empty()) {
    const bool has_times = std::ranges::count(measures, "", &PlotMeasure::column) == 0;
    options.x = has_times && options.phase.empty() ? "time" : "scenario";
  }
  const std::string option = fmt::format("--y {}", fmt::join(options.y, ","));
  const PlotMeasure& first = measures.front();
  for (const PlotMeasure& each : measures) {
    if (each.unit != first.unit)
      refuse(option, "these have different units (draw one chart for each)");
    if (options.x == "time" && each.column.empty())
      refuse(option,
             "is not recorded over time (use --x scenario, or availability, goodput, p50, p99, "
             "stale_reads or lag)");
    if (options.by_member() && each.path != "request_rate")
      refuse(option, "is not recorded by " + options.x + " (use --y load)");
    if (options.x != "time" && each.path.empty())
      refuse(option, "is recorded only over time (use --x time)");
  }
  if (options.x == "shard" && std::ranges::all_of(points.all, [](const PlotPoint& point) {
        return std::ranges::all_of(point.scenario.services,
                                   [](const auto& each) { return each.copies == 1; });
      }))
    refuse("--x shard", "no service has shards (add --shards 4, or use --x node)");
  if (options.x == "time" && !options.phase.empty())
    refuse("--phase", "does not apply to --x time (remove it)");
  if (options.log.find('x') != std::string::npos && options.cdf.empty()) {
    const auto is_positive = [](const PlotPoint& point) { return number_of_value(point.x) > 0; };
    if (!std::ranges::all_of(points.all, is_positive))
      refuse("--log " + options.log, "needs values of --x that are above 0 (use --log y)");
  }
  const auto lacks = [&](const std::string& phase) {
    return std::ranges::any_of(points.all,
                               [&](const auto& each) { return phase_of(each, phase).empty(); }) ||
           std::ranges::all_of(points.all,
                               [&](const auto& each) { return each.scenario.faults.empty(); });
  };
  if (!options.phase.empty() && options.phase != "all" && lacks(options.phase))
    refuse("--phase " + options.phase,
           "no such phase (write all or, with a fault, before, during or after)");
  // Over the whole run, a share or a percentile would depend on how long we chose to recover.
  const bool is_diluted = first.unit == Unit::fraction || first.unit == Unit::rate ||
                          first.path.find("latency.") != std::string::npos ||
                          first.path.ends_with("_mean");
  const bool one_fault = std::ranges::all_of(
      points.all, [](const auto& each) { return each.scenario.faults.size() < 2; });
  if (options.phase.empty() && options.x != "time" && points.adds_faults && is_diluted &&
      one_fault && !lacks("during"))
    options.phase = "during";
}

/// What all points assume.
std::vector<std::string> shared_assumptions(const PlotPoints& points) {
  std::vector<std::string> shared = points.all.front().assumptions;
  for (const PlotPoint& point : points.all)
    std::erase_if(
        shared, [&](const auto& each) { return std::ranges::count(point.assumptions, each) == 0; });
  return shared;
}

/// For tools/report/charts/plot.mjs, which has its type.
Json chart_of(const PlotPoints& points, const PlotOptions& options) {
  Json chart = {{"kind", !options.cdf.empty()   ? "cdf"
                         : options.by_setting() ? "setting"
                                                : options.x},
                {"title", options.title},
                {"log", options.log},
                {"assumptions", shared_assumptions(points)}};
  std::vector<Json> values;
  bool has_values = false;
  for (const PlotPoint& point : points.all) {
    if (std::ranges::count(values, point.x) == 0) values.push_back(point.x);
    const Json& run =
        point.summary.contains("first_trial") ? point.summary["first_trial"] : point.summary;
    const bool cut_short = point.summary.contains("partial") ||
                           std::ranges::any_of(point.summary["workloads"], [](const Json& each) {
                             return member_at(each, {"ended_early"}) == true ||
                                    member_at(each, {"phases", "all", "ended_early", "value"}) > 0;
                           });
    for (const std::string& name : options.y) {
      for (const PlotMeasure& wanted : measures_of(point.scenario, name, options)) {
        const PlotMeasure measure = as_recorded(point, wanted);
        const Json rows = rows_of(point, measure, options);
        has_values |=
            std::ranges::any_of(rows, [](const Json& row) { return row["value"].is_number(); });
        const bool is_counted = (!measure.of_service && measure.unit == Unit::none) ||
                                member_at(run, {"services", measure.subject, "metrics",
                                                measure.path, "type"}) == "counter";
        const bool by_column = options.x == "time" && measure.path.find('.') == std::string::npos;
        const std::string& metric = by_column ? measure.column : measure.path;
        chart["parts"].push_back(
            {{"scenario", point.source},
             {"series", point.series},
             {"of", measure.subject},
             {"region", measure.region},
             {"metric", !options.cdf.empty()             ? name
                        : name.ends_with("availability") ? as_availability(metric)
                                                         : metric},
             {"phase", phase_of(point, options.phase)},
             {"unit", std::string(name_of(measure.unit))},
             {"per_second", options.x == "time" && is_counted},
             {"trials", member_at(point.summary, {"seeds"}).size()},
             {"cut_short", cut_short},
             {"scaled", point.scenario.scaled != nullptr},
             {"duration", seconds(point.scenario.duration)},
             {"interval", seconds(point.scenario.interval)},
             {"faults", member_at(run, {"faults"})},
             {"setup", point.assumptions},
             {"limits", member_at(run, {"bottlenecks", phase_of(point, options.phase)})},
             {"capacity_caveat", point.capacity_caveat},
             {"rows", rows}});
      }
    }
  }
  if (!has_values)
    refuse(options.y.front(),
           options.y.front() == "capacity"
               ? "cannot be projected from idle, saturated or failing runs (change --load, or use "
                 "faultline capacity)"
               : "has no value in these runs (faultline run --verbose shows what has)");
  chart["parameter"] = parameter_json(points.x_pointer, points.x_pointer, values);
  return chart;
}

void write_csv(const Json& chart, std::ostream& out) {
  out << csv_heading;
  const auto cell = [](const Json& value) {
    return value.is_null() ? ""
                           : csv_field(value.is_string() ? value.get<std::string>() : value.dump());
  };
  for (const Json& part : chart["parts"]) {
    for (const Json& row : part["rows"]) {
      for (const char* key : {"scenario", "series", "of", "region", "metric", "phase"})
        out << cell(part[key]) << ',';
      for (const char* key : {"x", "value", "low"}) out << cell(row[key]) << ',';
      out << cell(row["high"]) << '\n';
    }
  }
}

int draw(PlotOptions& options) {
  check_options(options);
  const Json size = pixels_of(options.size);
  const std::string& out = options.run.out;
  PlotPoints points = points_of(options);
  settle_axes(options, points);
  check_output_file(out, points.inputs, is_plot);
  console().warn(fmt::format("the chart assumes: {}", fmt::join(shared_assumptions(points), "; ")));
  if (const int status = run_points(points.all, options); status != exit_ok) return status;
  Json chart = chart_of(points, options);
  chart["size"] = size;
  if (out.ends_with(".csv")) {
    write_file(out, [&](std::ostream& file) { write_csv(chart, file); });
  } else {
    const ScratchFolder scratch;
    write_json(scratch.path() + "/chart.json", chart);
    if (!draw_plot(scratch.path() + "/chart.json", out, console())) return exit_bad_input;
  }
  fmt::print("chart {}\n", out);
  if (options.run.open) open_in_browser(out);
  return exit_ok;
}

}  // namespace
}  // namespace plot

int plot_command(plot::PlotOptions options) {
  if (!options.cdf.empty()) options.y = options.cdf;
  if (options.y.empty() && options.by_member()) options.y = {"load"};
  return plot::draw(options);
}

}  // namespace faultline
