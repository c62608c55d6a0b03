#include "tools/faultline/commands/plot/lines.hpp"

#include <algorithm>
#include <cmath>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/scenario/settings/axis.hpp"
#include "sim/summary/look_up.hpp"
#include "sim/summary/read.hpp"

#include "tools/faultline/chains/parts.hpp"
#include "tools/faultline/what_if/setup.hpp"

namespace faultline::plot {
namespace {

/// Joins the traits in which this part differs from another of its metric.
std::string traits_of(const Json& part, const Json& all, const std::vector<std::string>& keys) {
  std::vector<std::string> words;
  for (const std::string& key : keys) {
    const auto differs = [&](const Json& other) {
      return other["name"] == part["name"] && other[key] != part[key] &&
             (key != "of" || other["scenario"] == part["scenario"]);
    };
    if (part[key] != "" && std::ranges::any_of(all, differs)) words.push_back(part[key]);
  }
  if (words.size() < 2) return words.empty() ? "" : words[0];
  return fmt::format("{} ({})", words[0], fmt::join(words.begin() + 1, words.end(), ", "));
}

void add_points(PlotLine& line, const Json& part, const std::string& bar,
                const PlotOptions& options) {
  const auto add = [&](const std::string& x, const Json& row) {
    const Json& bounds = row.contains("noise") ? row["noise"] : row;
    const summary::Measured value(number_at(row, {"value"}), number_at(bounds, {"low"}),
                                  number_at(bounds, {"high"}));
    // A latency is that of the requests that were served.
    const double failed =
        part["served"].size() == 1 ? 1 - number_at(part["served"][0], {"value"}) : 0;
    line.points.push_back(
        {x,
         wording::quantity(value, line.unit) +
             (failed >= 0.01 ? " (" + wording::whole_percent(failed) + " failed)" : ""),
         value});
  };
  const Json& rows = part["rows"];
  if (!options.cdf.empty()) {
    for (const int percentile : {50, 90, 99}) {
      const auto row = std::ranges::find_if(rows, [&](const Json& each) {
        return 100 * number_at(each, {"x"}) >= percentile - 1e-9;
      });
      add(fmt::format("p{}", percentile), row == rows.end() ? Json::object() : *row);
    }
    return;
  }
  for (const Json& row : rows) {
    add(options.x == "scenario"      ? bar
        : options.x == "throughput"  ? wording::quantity(number_at(row, {"x"}), "rate")
        : options.x == "time"        ? wording::rounded(number_at(row, {"x"}), 6) + " s"
        : options.x == "since_write" ? wording::duration(number_at(row, {"x"}))
                                     : shown_value(row["x"]),
        row);
  }
}

/// In noise, neighbours differ as much as any two values do (von Neumann's ratio is near 2), and no
/// value stands out.
bool is_white_noise(const std::vector<PlotLine::Point>& points) {
  const auto count = static_cast<double>(points.size());
  double mean = 0;
  for (const auto& each : points) mean += each.value / count;
  double squares = 0;
  double steps = 0;
  double largest = 0;
  for (std::size_t i = 0; i < points.size(); ++i) {
    const double square = std::pow(points[i].value - mean, 2);
    squares += square;
    largest = std::max(largest, square);
    if (i > 0) steps += std::pow(points[i].value - points[i - 1].value, 2);
  }
  return count >= 20 && steps > 1.3 * squares && largest < 12 * squares / count;
}

Trend trend_of(const PlotLine& line, const PlotOptions& options) {
  const auto& points = line.points;
  const auto all = [&](const auto& holds) { return std::ranges::all_of(points, holds); };
  // A latency that stays the same while more requests fail is no sign that nothing changes.
  std::set<long> served;
  for (const Json* part : line.parts) {
    for (const Json& row : (*part)["served"])
      served.insert(row["value"].is_number() ? std::lround(50 * number_at(row, {"value"})) : 50);
  }
  if (points.size() < 2 || !options.cdf.empty() || served.size() > 1 ||
      !all([](const auto& each) { return each.value.known(); }))
    return Trend::changes;
  if (line.relative_change() <= 0.02) return Trend::flat;
  if (options.x == "time")
    return (*line.parts[0])["faults"].empty() && is_white_noise(points) ? Trend::noise
                                                                        : Trend::changes;
  const bool is_tail = line.path.contains(".p99") || line.path.ends_with(".max");
  if (!all([](const auto& each) { return each.value.low <= each.value.high; }))
    return line.relative_change() < (is_tail ? 0.25 : 0.1) && !options.by_member() &&
                   line.path != "cost.monthly" && (*line.parts[0])["trials"] <= 1
               ? Trend::unclear
               : Trend::changes;
  const double highest_low =
      std::ranges::max(points, {}, [](const auto& each) { return each.value.low; }).value.low;
  return all([&](const auto& each) { return each.value.high >= highest_low; }) ? Trend::noise
                                                                               : Trend::changes;
}

/// What the "effects" of parts.json say about the setting on the x axis in this run.
std::string effect_in(const PlotPoint& point, const std::string& pointer, const std::string& path) {
  const auto steps = steps_of(pointer).value_or(summary::Names());
  if (steps.size() < 3 || steps[0] != "services") return "";
  const Json& settings = member_at(point.scenario.as_run, {"services", steps[1]});
  const Json& metrics = member_at(point.summary, {"services", steps[1], "phases", "all"});
  const auto value_of = [&](const std::string& metric) {
    return std::fmax(number_at(metrics, {metric}), number_at(metrics, {metric, "value"}));
  };
  for (const Json& entry : what_if::catalogue()["effects"]) {
    Json required = settings;
    required.merge_patch(entry.value("with", Json::object()));
    if (entry["settings"][0] == steps[2] && member_at(entry, {"flat"}).contains(path) &&
        required == settings && value_of(entry["metric"]) > 0)
      return fmt::format(fmt::runtime(string_at(entry, {"flat", path})),
                         fmt::arg("name", steps[1]));
  }
  const std::string setting = fmt::format("services.{}.{}", steps[1], steps[2]);
  for (const findings::Effect& effect : what_if::effects_of(point.scenario)) {
    if (!std::ranges::contains(effect.settings, setting) || effect.answers_faults) continue;
    if (effect.pool.empty() && value_of(effect.metric) == 0) return effect.otherwise;
    if (effect.pool.empty()) continue;
    std::string noun;
    for (const auto& [phase, resources] : summary::read_summary(point.summary).resources) {
      for (const summary::Limit& each : resources) {
        if (each.of != effect.service || each.resource != effect.pool) continue;
        if (each.waiting > 0 || each.refused > 0 || !(each.utilisation < 0.8)) return "";
        noun = each.noun;
      }
    }
    if (!noun.empty()) return fmt::format("the {} of {} was never full", noun, effect.service);
  }
  return "";
}

}  // namespace

std::pair<std::size_t, std::size_t> PlotLine::extremes() const {
  const auto highest = [&](double sign) {
    const auto found = std::ranges::max_element(points, {}, [&](const Point& each) {
      return each.value.known() ? sign * each.value : -HUGE_VAL;
    });
    return static_cast<std::size_t>(found - points.begin());
  };
  return {highest(is_success_rate ? -1 : 1), highest(is_success_rate ? 1 : -1)};
}

double PlotLine::relative_change() const {
  const double extreme = points[extremes().first].value;
  const double distance = std::abs(extreme - points[extremes().second].value);
  return distance == 0 ? 0 : distance / (is_success_rate ? 1 - extreme : extreme);
}

std::vector<PlotLine> lines_of(const Json& chart, const PlotOptions& options) {
  std::vector<PlotLine> lines;
  if (!options.show.empty()) return lines;
  const Json& parts = chart["parts"];
  std::vector<const Json*> in_order;
  for (const Json& part : parts) in_order.push_back(&part);
  if (options.x == "throughput")
    std::ranges::stable_sort(in_order, {}, [](const Json* part) {
      return (*part)["limits"].empty() ? 0 : number_at((*part)["limits"][0], {"load"});
    });
  for (const Json* const next : in_order) {
    const Json& part = *next;
    const std::string name = part["name"];
    const std::string path = part["metric"];
    const std::string traits = traits_of(part, parts, {"scenario", "series", "group"});
    const std::string subject = traits_of(part, parts, {"of", "endpoint"});
    const std::string whose = options.x == "scenario" || traits.empty() ? subject
                              : subject.empty()                         ? traits
                                                : fmt::format("{}, {}", traits, subject);
    auto line = std::ranges::find_if(
        lines, [&](const PlotLine& each) { return each.metric == name && each.whose == whose; });
    if (line == lines.end())
      line = lines.insert(
          line, {name, whose, path,
                 part["per_second"] == true && part["unit"] != "size" ? "rate"
                                                                      : string_at(part, {"unit"}),
                 path.ends_with("availability") || path == "fresh_reads"});
    line->parts.push_back(&part);
    add_points(*line, part, traits.empty() ? string_at(part, {"scenario"}) : traits, options);
  }
  std::erase_if(lines, [](const PlotLine& line) {
    return std::ranges::none_of(line.points, [](const auto& each) { return each.value.known(); });
  });
  for (PlotLine& line : lines) line.trend = trend_of(line, options);
  return lines;
}

std::string why_flat(const std::vector<PlotLine>& lines, const PlotPoints& points,
                     const PlotOptions& options) {
  const std::string& path = lines.front().path;
  const bool is_latency_by_load = options.x_name() == "load" && path.contains("latency");
  std::set<std::string> clauses;
  for (const PlotLine& line : lines) {
    for (const Json* part : line.parts) {
      const PlotPoint& point = points.all.at((*part)["point"].get<std::size_t>());
      const Json& limits = (*part)["limits"];
      if (!is_latency_by_load) {
        clauses.insert(effect_in(point, points.x_pointer, path));
      } else if (std::ranges::contains(point.assumptions, what_if::no_cpu_time)) {
        clauses.insert("this assumes that requests take no CPU time (work)");
      } else {
        const bool is_idle = !limits.empty() && number_at(limits[0], {"utilisation"}) < 0.5;
        clauses.insert(is_idle ? "no resource was even 50 % busy at these loads" : "");
      }
    }
  }
  return clauses.size() == 1 ? wording::sentence(*clauses.begin()) : "";
}

const Json& provocations_of(const std::vector<PlotLine>& lines, const PlotOptions& options) {
  static const Json none;
  if (lines.empty() || !options.cdf.empty() || lines[0].metric != options.y[0]) return none;
  double harm = 0;
  for (const PlotLine& line : lines) {
    const double extreme = line.points[line.extremes().first].value;
    if (line.metric == options.y[0])
      harm = std::max(harm, line.is_success_rate ? 1 - extreme : extreme);
  }
  for (const Json& entry : what_if::catalogue()["conditions"]["metrics"]) {
    const auto is_it = [&](const Json& path) { return lines[0].path.ends_with(as_typed(path)); };
    if (std::ranges::any_of(entry["of"], is_it) && harm < entry["shows_from"]) return entry;
  }
  return none;
}

}  // namespace faultline::plot
