#include "tools/faultline/screens/timeline.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdlib>
#include <cstring>

#include "sim/findings/clauses.hpp"
#include "sim/run/wording.hpp"

#include "tools/faultline/terminal/layout.hpp"

namespace faultline {
namespace {

using Shares = std::vector<summary::Measured>;

bool has_utf8_locale() {
  for (const char* name : {"LC_ALL", "LC_CTYPE", "LANG"}) {
    if (const char* value = std::getenv(name); value != nullptr && *value != '\0')
      return strcasestr(value, "UTF-8") != nullptr || strcasestr(value, "UTF8") != nullptr;
  }
  return false;
}

/// Only what is nearly all or nearly nothing gets the highest or the lowest bar. A column
/// shows the worst of its steps, which in a trend is the highest.
std::string bars_of(const Shares& shares, std::size_t width, bool is_trend) {
  constexpr std::array blocks{"▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"};
  constexpr std::array ascii{"_", ".", ".", "-", "-", "=", "=", "#"};
  std::string text;
  for (std::size_t column = 0; column < width; ++column) {
    double share = NAN;
    for (auto i = column * shares.size() / width; i < (column + 1) * shares.size() / width; ++i)
      share = is_trend ? std::fmax(share, shares[i]) : std::fmin(share, shares[i]);
    const double level = share > 0.985 ? 7 : (share > 0.015 ? 1 + 6 * share : 0);
    text += std::isnan(share)
                ? " "
                : (has_utf8_locale() ? blocks : ascii).at(static_cast<std::size_t>(level));
  }
  return text;
}

/// The starts and ends of faults, as far as there is room, and the end of the run.
std::string marks_of(const findings::Timeline& run, std::size_t width) {
  std::string line(width, ' ');
  const auto mark = [&](double at, const std::string& word) {
    if (!(at >= run.from && at < run.to)) return false;
    const auto column = static_cast<std::size_t>(static_cast<double>(width) * (at - run.from) /
                                                 (run.to - run.from));
    for (const std::string& text :
         {fmt::format("^ {}, {}", word, findings::instant_text(at)), "^ " + word}) {
      if (line.substr(column - (column > 0 ? 1 : 0), text.size() + 2).find_first_not_of(' ') !=
          std::string::npos)
        continue;
      line.replace(column, text.size(), text);
      std::replace(line.begin() + static_cast<std::ptrdiff_t>(column),
                   line.begin() + static_cast<std::ptrdiff_t>(column + text.size()), ' ', '_');
      return true;
    }
    return false;
  };
  auto faults = run.faults;
  std::erase_if(faults, [&](const auto& each) { return !mark(each.from, each.start); });
  for (const auto& each : faults) mark(each.to, each.end);
  const std::string end = "  " + findings::instant_text(run.to);
  line.resize(std::max(line.find_last_not_of(' ') + 1, width - std::min(width, end.size())), ' ');
  return wording::in_words(line) + end;
}

std::string bar_chart(const findings::Table& bars, std::size_t indent, std::size_t width) {
  const findings::Row& row = bars.rows[0];
  double largest = 0;
  for (const findings::Cell& cell : row.cells) largest = std::fmax(largest, cell.value);
  std::string text = std::string(indent, ' ') + row.title + "\n";
  for (std::size_t i = 0; i < row.cells.size(); ++i) {
    const auto length = static_cast<std::size_t>(
        std::ceil(row.cells[i].value.value_or(0) / largest * static_cast<double>(width)));
    text += fmt::format("{:{}}{} {}\n", bars.columns[i], indent,
                        bars_of(Shares(length, 1), length, false), row.cells[i].text);
  }
  return text + "\n";
}

/// Replaces the lines of each run with its trend, on a scale that all runs share. Returns each
/// trend's highest value as text.
summary::Names draw_trends(std::vector<findings::Timeline>& runs) {
  const auto peak_of = [](const findings::Timeline& run) {
    double peak = 0;
    for (const summary::Measured& each : run.trend->values) peak = std::fmax(peak, each);
    return peak;
  };
  summary::Names peaks(runs.size());
  if (std::ranges::any_of(runs, [](const auto& run) { return !run.trend || run.lines.empty(); }))
    return peaks;
  double highest = 0;
  for (const findings::Timeline& run : runs) highest = std::fmax(highest, peak_of(run));
  for (std::size_t i = 0; i < runs.size() && highest > 0; ++i) {
    const auto& [title, unit, values] = *runs[i].trend;
    runs[i].lines = {{runs.size() > 1 ? runs[i].name : title, {}}};
    for (const summary::Measured& each : values)
      runs[i].lines[0].served.emplace_back(each / highest);
    peaks[i] = " max " + wording::quantity(peak_of(runs[i]), unit);
  }
  return peaks;
}

}  // namespace

std::string picture_text(const findings::Page& page) {
  auto runs = page.timelines;
  const summary::Names peaks = draw_trends(runs);
  std::size_t indent = 0;
  for (const findings::Timeline& run : runs) {
    for (const auto& line : run.lines)
      indent = std::max(indent, layout::display_width(line.label) + 2);
  }
  const std::size_t width =
      std::clamp(layout::page_width() - (peaks.empty() || peaks[0].empty() ? 0 : 12), indent + 20,
                 indent + 60) -
      indent;
  if (page.bars) return bar_chart(*page.bars, indent, width - 12);
  std::string text;
  if (runs.size() > 1)
    text = std::string(indent, ' ') +
           (peaks[0].empty() ? "share of requests served" : runs[0].trend->title) + "\n";
  for (std::size_t i = 0; i < runs.size(); ++i) {
    for (const auto& [label, shares] : runs[i].lines) {
      text += fmt::format("{:{}}{}", label, indent, bars_of(shares, width, !peaks[0].empty()));
      text.replace(text.find_last_not_of(' ') + 1, width + indent, peaks[i] + "\n");
    }
    const std::string marks = marks_of(runs[i], width);
    if (i + 1 == runs.size() || marks != marks_of(runs[i + 1], width))
      text += std::string(indent, ' ') + marks + "\n";
  }
  return indent == 0 ? "" : text + "\n";
}

}  // namespace faultline
