#include "tools/faultline/commands/plot/answer.hpp"

#include <algorithm>
#include <cmath>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/core/lists.hpp"
#include "sim/core/plain_text.hpp"
#include "sim/summary/look_up.hpp"

namespace faultline::plot {
namespace {

/// The positions of a line's extremes, and of `spread` points from its first to its last.
std::set<std::size_t> few_of(const PlotLine& line, std::size_t spread) {
  const std::size_t count = line.points.size();
  if (count <= 5) spread = 5;
  std::set<std::size_t> chosen{line.extremes().first, line.extremes().second};
  for (std::size_t i = 0; i < spread; ++i) chosen.insert(i * (count - 1) / (spread - 1));
  return chosen;
}

findings::Table table_of(const std::vector<PlotLine>& lines, const PlotLine& main,
                         const PlotOptions& options) {
  constexpr std::size_t max_rows = 12;
  findings::Table table{"points", options.cdf.empty() ? options.x_name() : "quantile"};
  const bool share_x = !is_one_of(options.x, {"scenario", "throughput", "since_write"});
  const auto row_titled = [&](const std::string& title) {
    if (!std::ranges::contains(table.rows, title, &findings::Row::title))
      table.rows.push_back({title});
    return static_cast<std::size_t>(std::ranges::find(table.rows, title, &findings::Row::title) -
                                    table.rows.begin());
  };
  for (const PlotLine& line : lines) {
    const PlotLine& guide = share_x ? main : line;
    for (const std::size_t i : few_of(guide, options.x == "scenario" ? guide.points.size() : 3)) {
      const std::string& x = guide.points[i].x;
      const auto found = std::ranges::find(line.points, x, &PlotLine::Point::x);
      const std::size_t row =
          row_titled(share_x              ? line.title()
                     : line.whose.empty() ? x
                                          : fmt::format("{}, {}", line.whose, x));
      table.put(share_x ? x : line.metric, {found == line.points.end() ? "-" : found->text}, row);
    }
  }
  if (table.rows.size() > max_rows + 1) {
    table.notes = {fmt::format("{} more rows are left out. --out plot.csv writes all values.",
                               table.rows.size() - max_rows)};
    table.rows.resize(max_rows);
  }
  return table;
}

std::string extreme_sentence(const PlotLine& line, const PlotOptions& options) {
  const auto place = [&](const PlotLine::Point& point) {
    if (options.x == "scenario") return "for " + point.x;
    if (options.x == "time") return "at " + point.x;
    if (options.x == "since_write") return point.x + " after the write";
    return fmt::format("at {}{}{}", options.x_name(), options.by_setting() ? " = " : " ", point.x);
  };
  const auto [extreme, opposite] = line.extremes();
  return fmt::format("{} is {} {}: {}, against {} {}.", line.title(),
                     line.is_success_rate ? "lowest" : "highest", place(line.points[extreme]),
                     line.points[extreme].text, line.points[opposite].text,
                     place(line.points[opposite]));
}

/// A latency over time leaves out the requests that failed.
std::string failures_of(const PlotLine& line) {
  double failed = 0;
  const Json& served = (*line.parts.front())["served"];
  for (const Json& row : served) failed = std::fmax(failed, 1 - number_at(row, {"value"}));
  if (served.size() < 2 || failed < 0.01) return "";
  return fmt::format("It leaves out failed requests, which were up to {} of an interval's.",
                     wording::whole_percent(failed));
}

/// Every distribution rises, so this sentence compares the tails of the first metric's lines.
std::string tail_sentence(std::vector<PlotLine> lines) {
  const std::string metric = lines.front().metric;
  std::erase_if(lines, [&](const PlotLine& each) {
    return each.metric != metric || !each.points.back().value.known();
  });
  if (lines.size() < 2) return "";
  const auto [low, high] = std::ranges::minmax(
      lines, {}, [](const PlotLine& each) { return each.points.back().value.value; });
  return fmt::format("The p99 of {} is highest for {}: {}, against {} for {}.", metric, high.whose,
                     high.points.back().text, low.points.back().text, low.whose);
}

/// `alike` are lines of one metric that have the same trend.
std::string flat_sentence(const std::vector<PlotLine>& alike, bool are_all, bool is_caption,
                          const PlotOptions& options) {
  const PlotLine& first = alike.front();
  std::vector<std::string> names;
  std::vector<double> values;
  for (const PlotLine& line : alike) {
    names.push_back(line.whose);
    for (const PlotLine::Point& point : line.points) {
      if (point.value.known()) values.push_back(point.value);
    }
  }
  const std::string low = wording::quantity(std::ranges::min(values), first.unit);
  const std::string high = wording::quantity(std::ranges::max(values), first.unit);
  const bool over_time = options.x == "time";
  const char* const verdict = first.trend == Trend::flat    ? "is flat"
                              : over_time                   ? "has no trend"
                              : first.trend == Trend::noise ? "stays within its noise"
                                                            : "changes little";
  const char* const evidence = first.trend == Trend::flat || over_time ? ""
                               : first.trend == Trend::noise
                                   ? " The 95 % confidence intervals overlap."
                               : is_caption ? " That may be noise."
                                            : " That may be noise (add --trials 5).";
  const std::string range = low == high ? low + " at every point" : low + " to " + high;
  const bool has_bars = options.x == "scenario" || options.by_member();
  return fmt::format("{}{} {} {}{}.{}", is_caption ? wording::in_words(first.metric) : first.metric,
                     are_all ? "" : " of " + wording::listed(names), verdict,
                     has_bars ? "across the " + options.x + "s" : "over " + options.x_name(),
                     alike.size() == 1 || low == high ? ": " + range : "", evidence);
}

std::vector<findings::Finding> flat_findings(const std::vector<PlotLine>& lines, bool is_caption,
                                             const PlotPoints& points, const PlotOptions& options) {
  std::vector<findings::Finding> all;
  std::set<std::pair<std::string, Trend>> told;
  for (const PlotLine& line : lines) {
    if (line.trend == Trend::changes || line.metric == options.against ||
        !told.emplace(line.metric, line.trend).second)
      continue;
    std::vector<PlotLine> alike = lines;
    std::erase_if(alike, [&](const PlotLine& each) { return each.metric != line.metric; });
    const bool are_all =
        std::erase_if(alike, [&](const PlotLine& each) { return each.trend != line.trend; }) == 0;
    all.push_back({.harm = flat_sentence(alike, are_all, is_caption, options),
                   .cause = why_flat(alike, points, options)});
  }
  return all;
}

}  // namespace

std::vector<std::string> flat_notes(const std::vector<PlotLine>& lines, const PlotPoints& points,
                                    const PlotOptions& options) {
  return collect(flat_findings(lines, /*is_caption=*/true, points, options),
                 &findings::Finding::text);
}

findings::Page page_of_chart(const std::vector<PlotLine>& lines, const PlotPoints& points,
                             const PlotOptions& options) {
  findings::Page page;
  std::vector<PlotLine> drawn = lines;
  std::erase_if(drawn, [&](const PlotLine& each) { return each.metric == options.against; });
  if (drawn.empty()) return page;
  const PlotLine& main = *std::ranges::max_element(drawn, {}, [](const PlotLine& line) {
    return std::tuple(line.trend == Trend::changes, line.relative_change(), line.points.size());
  });
  const bool changes = main.trend == Trend::changes && main.relative_change() > 0;
  const std::string extreme = !options.cdf.empty() ? tail_sentence(drawn)
                              : changes            ? extreme_sentence(main, options)
                                                   : "";
  if (!extreme.empty())
    page.findings.push_back({.harm = extreme, .caveats = failures_of(main), .id = "extreme"});
  page.findings.append_range(flat_findings(drawn, /*is_caption=*/false, points, options));
  page.tables = {table_of(lines, main, options)};
  return page;
}

}  // namespace faultline::plot
