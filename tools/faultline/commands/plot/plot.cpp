#include "tools/faultline/commands/plot/plot.hpp"

#include <algorithm>
#include <filesystem>
#include <set>
#include <sstream>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/core/plain_text.hpp"
#include "sim/core/try_to.hpp"
#include "sim/experiment/jobs/batch.hpp"
#include "sim/experiment/jobs/outputs.hpp"
#include "sim/experiment/refuse.hpp"
#include "sim/experiment/sweep/tables.hpp"
#include "sim/run/result/write.hpp"

#include "tools/faultline/commands/drawing.hpp"
#include "tools/faultline/commands/lesson.hpp"
#include "tools/faultline/commands/plot/answer.hpp"
#include "tools/faultline/commands/plot/chart.hpp"
#include "tools/faultline/commands/plot/lines.hpp"
#include "tools/faultline/commands/plot/operations.hpp"
#include "tools/faultline/commands/plot/provoke.hpp"
#include "tools/faultline/screens/page_screen.hpp"
#include "tools/faultline/terminal/browser.hpp"
#include "tools/faultline/terminal/console.hpp"
#include "tools/faultline/what_if/setup.hpp"

namespace faultline {
namespace plot {
namespace {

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

/// A file beside a page of the course needs no metric, because its lesson has a chart.
bool asks_for_lesson(const PlotOptions& options) {
  const std::filesystem::path file = options.run.scenarios.front();
  const std::string axes = options.x + options.series + options.show + options.of + options.phase +
                           options.log + options.x_title;
  std::error_code error;
  return options.run.scenarios.size() == 1 && options.y.empty() && axes.empty() &&
         options.y_titles.empty() && options.legend.empty() && !options.run.trials &&
         is_regular_file(file, error) && exists(file.parent_path() / "README.md", error);
}

void check_options(const PlotOptions& options) {
  check_jobs(options.run.jobs);
  check_range("--trials", options.run.trials.value_or(1), 1'000);
  if (!options.lesson.empty() && !asks_for_lesson(options))
    refuse("--lesson",
           "draws the table of one lesson (name its file, and no metric, axis or trials)");
  if (options.y.empty() && options.show.empty() && !asks_for_lesson(options))
    refuse("plot", "needs a metric (such as --y availability, --cdf latency or --show roles)");
  if (!options.against.empty() && !options.by_setting() && options.x != "scenario")
    refuse("--against", "needs a run for each point (vary a setting with --x, or remove --x)");
  const std::size_t panels =
      options.panels.empty() ? 0 : options.panels.back() + (options.against.empty() ? 1 : 0);
  if (options.y_titles.size() > panels)
    refuse("--y-title", "is given more often than there are panels (give one for each)");
  if (std::set(options.legend.begin(), options.legend.end()).size() < options.legend.size())
    refuse("--legend", "has a name twice (give each line its own)");
  if (options.x == "throughput" && options.series.starts_with("load="))
    refuse("--series " + options.series, "--x throughput varies the load already (remove one)");
  const std::filesystem::path out = options.run.out;
  if (!is_one_of(out.extension().string(), {".svg", ".png", ".pdf", ".csv", ".json"}))
    refuse("--out " + options.run.out,
           "unknown format (end it in .png, .svg, .pdf, .csv or .json)");
  check_can_write(options.run.out);
}

void check_show(const PlotOptions& options, const PlotPoints& points) {
  const auto require = [&](bool holds, const std::string& problem) {
    if (!holds) refuse("--show " + options.show, problem);
  };
  require(!options.run.out.ends_with(".csv"),
          "is a picture (use --out with .png, .svg, .pdf or .json)");
  require(points.all.front().summary.is_null(),
          "needs a new run (name the scenario, such as the folder's scenario.json)");
  require(points.all.size() <= (options.shows_anomaly() ? 1 : 4),
          options.shows_anomaly() ? "draws one scenario (name only one)"
                                  : "draws up to four scenarios (name fewer)");
  require(!options.splits_nodes() && (options.show == "operations" || !options.splits_clients()),
          "cannot be split by " + options.series + " (remove --series)");
  for (const PlotPoint& point : points.all) subjects_shown(point.scenario, options);
}

void check_scenario(const PlotPoint& point, const PlotOptions& options) {
  if (options.series == "side" &&
      !std::ranges::contains(point.scenario.faults, "partition", &FaultSettings::kind))
    refuse("--series side",
           point.source + " has no partition (add --partition minority, or use --series region)");
  if (options.x == "throughput" && std::ranges::contains(point.assumptions, what_if::no_cpu_time))
    refuse("--x throughput",
           point.source +
               " takes no CPU time, so it has no limit (add --set work=200us, or name a preset)");
}

/// Fills in the defaults of --x, --phase and --trials, and refuses what no result could show.
void settle_axes(PlotOptions& options, const PlotPoints& points) {
  std::vector<PlotMeasure> measures;
  std::map<std::size_t, Unit> units;
  for (const PlotPoint& point : points.all) {
    for (std::size_t i = 0; i < options.y.size(); ++i) {
      std::ranges::copy(measures_of(point.scenario, options.y[i], options),
                        std::back_inserter(measures));
      const bool is_joined = i > 0 && options.panels[i - 1] == options.panels[i];
      if (is_joined && units[i - 1] != measures.back().unit)
        refuse(fmt::format("{}+{}", options.y[i - 1], options.y[i]),
               "have different units (use a comma, for a panel each)");
      units[i] = measures.back().unit;
    }
  }
  if (options.x.empty() && options.cdf.empty()) {
    const bool has_times = !std::ranges::contains(measures, "", &PlotMeasure::column);
    options.x =
        (has_times || options.series == "side") && options.phase.empty() ? "time" : "scenario";
  }
  for (const PlotPoint& point : points.all) {
    for (const std::string& name : options.y) {
      for (const PlotMeasure& each : measures_of(point.scenario, name, options))
        check_measure(point, each, name, options);
    }
  }
  if (!options.cdf.empty() && !options.run.trials &&
      std::ranges::any_of(measures, is_distributed_over_trials))
    options.run.trials = 40;
  if ((options.x == "shard" || options.series == "shard") &&
      std::ranges::all_of(points.all, [](const PlotPoint& point) {
        return std::ranges::all_of(point.scenario.services,
                                   [](const auto& each) { return each.copies == 1; });
      }))
    refuse(options.x == "shard" ? "--x shard" : "--series shard",
           "no service has shards (add --shards 4, or write node)");
  if (options.x == "time" && !options.phase.empty())
    refuse("--phase", "does not apply to --x time (remove it)");
  if (options.log.contains('x') && options.against.empty() &&
      !is_one_of(options.x, {"", "throughput", "since_write"})) {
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
  options.phase_of_shares = options.phase;
  const bool one_fault = std::ranges::all_of(
      points.all, [](const auto& each) { return each.scenario.faults.size() < 2; });
  if (options.phase.empty() && options.x != "time" && points.adds_faults && one_fault &&
      !lacks("during"))
    options.phase_of_shares = "during";
}

int write_lesson(const PlotOptions& options, const Json& size) {
  check_output_file(options.run.out, options.run.scenarios);
  return draw_lesson(options.run, options.lesson,
                     {{"size", size}, {"title", options.title}, {"heading", csv_heading}});
}

int write_chart(const PlotOptions& typed, const Json& size) {
  SimulatedChart drawn{typed};
  auto& [options, points, chart] = drawn;
  const std::string out = options.run.out;
  check_output_file(out, points.inputs);
  const bool is_stored = !points.all.front().summary.is_null();
  try {
    drawn.simulate();
    if (!is_stored) provoke(drawn, typed);
  } catch (const Unfinished& end) {
    return end.status;
  }
  const std::vector<std::string> assumptions = chart["assumptions"];
  console().warn(fmt::format("the chart assumes: {}", fmt::join(assumptions, "; ")));
  chart["size"] = size;
  const std::vector<PlotLine> lines = lines_of(chart, options);
  const findings::Page page = page_of_chart(lines, points, options);
  for (const std::string& note : flat_notes(lines, points, options)) chart["notes"].push_back(note);
  if (out.ends_with(".csv")) {
    write_file(out, [&](std::ostream& file) { write_csv(chart, options, file); });
  } else {
    const ScratchFolder scratch;
    write_json(scratch.path() + "/chart.json", chart);
    if (!draw_plot(scratch.path() + "/chart.json", out, console())) return exit_bad_input;
  }
  if (!page.tables.empty()) fmt::print("\n{}", page_text(page));
  return exit_ok;
}

/// Splits "p50+p99" into metrics of one panel, and appends the metric of --against.
void assign_panels(PlotOptions& options) {
  if (!options.against.empty()) {
    if (options.y.empty() || options.against.find_first_of("+,") != std::string::npos)
      refuse("--against", "takes one metric, and needs another (such as --y p99 --against cost)");
    options.y.push_back(options.against);
    if (options.x.empty()) options.x = "scenario";
  }
  const std::vector<std::string> panels = std::exchange(options.y, {});
  for (std::size_t i = 0; i < panels.size(); ++i) {
    std::istringstream names(panels[i] + '+');
    for (std::string name; std::getline(names, name, '+');) {
      if (name.empty()) refuse(panels[i], "lacks a metric (write it as in p50+p99)");
      if (std::ranges::contains(options.y, name)) refuse(name, "is named twice (remove one)");
      options.y.push_back(name);
      options.panels.push_back(i);
    }
  }
  if (!options.cdf.empty()) options.cdf = options.y;
}

int draw(PlotOptions& options) {
  check_options(options);
  const Json size = pixels_of(options.size);
  const int status =
      asks_for_lesson(options) ? write_lesson(options, size) : write_chart(options, size);
  if (status != exit_ok) return status;
  list_output(options.run.out, console());
  fmt::print("chart {}\n", options.run.out);
  if (options.run.open) open_in_browser(options.run.out);
  return exit_ok;
}

}  // namespace

PlotPoints checked_points(PlotOptions& options) {
  const auto checked = [&](bool prefers_stored) {
    PlotPoints points = points_of(options, prefers_stored);
    for (const PlotPoint& point : points.all) check_scenario(point, options);
    if (options.show.empty()) {
      settle_axes(options, points);
    } else {
      check_show(options, points);
    }
    return points;
  };
  if (!std::ranges::all_of(options.run.scenarios, holds_results)) return checked(false);
  auto stored = try_to<BadInput>([&] { return checked(true); });
  return stored ? std::move(*stored) : checked(false);
}

}  // namespace plot

int plot_command(plot::PlotOptions options) {
  if (!options.cdf.empty()) options.y = options.cdf;
  if (options.y.empty() && options.by_member()) options.y = {"load"};
  if (options.y.empty() && options.x == "since_write") options.y = {"fresh_reads"};
  if (options.x.empty() && options.cdf.empty() && std::ranges::contains(options.y, "fresh_reads"))
    options.x = "since_write";
  plot::assign_panels(options);
  return plot::draw(options);
}

}  // namespace faultline
