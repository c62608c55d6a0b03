#include "tools/faultline/screens/timeline.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdlib>
#include <cstring>

#include "sim/core/cold_sort.hpp"
#include "sim/findings/clauses.hpp"
#include "sim/run/wording.hpp"

#include "tools/faultline/terminal/layout.hpp"

namespace faultline {
namespace {

using Shares = std::vector<summary::Measured>;
using LabelledShares = std::vector<std::pair<std::string, Shares>>;

bool has_utf8_locale() {
  for (const char* name : {"LC_ALL", "LC_CTYPE", "LANG"}) {
    if (const char* value = std::getenv(name); value != nullptr && *value != '\0')
      return strcasestr(value, "UTF-8") != nullptr || strcasestr(value, "UTF8") != nullptr;
  }
  return false;
}

/// Only what is nearly all or nearly nothing gets the highest or the lowest bar.
std::string bars_of(const Shares& shares, std::size_t width) {
  constexpr std::array blocks{"▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"};
  constexpr std::array ascii{"_", ".", ".", "-", "-", "=", "=", "#"};
  std::string text;
  for (std::size_t column = 0; column < width; ++column) {
    double share = NAN;
    for (auto i = column * shares.size() / width; i < (column + 1) * shares.size() / width; ++i)
      share = std::fmin(share, shares[i]);
    const double level = share > 0.985 ? 7 : (share > 0.015 ? 1 + 6 * share : 0);
    text += std::isnan(share)
                ? " "
                : (has_utf8_locale() ? blocks : ascii).at(static_cast<std::size_t>(level));
  }
  return text;
}

/// The starts and ends of faults, as far as there is room, and the end of the run.
std::string marks_of(const summary::Summary& run, std::size_t width) {
  std::string line(width, ' ');
  const auto mark = [&](double at, const std::string& word) {
    if (!(at >= run.warmup && at < run.duration)) return false;
    const auto column = static_cast<std::size_t>(static_cast<double>(width) * (at - run.warmup) /
                                                 (run.duration - run.warmup));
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
  std::vector<summary::Fault> faults = run.faults;
  const auto& episodes = run.diagnosis.episodes;
  cold_sort(faults, {}, [&](const summary::Fault& each) {
    return episodes.empty() || each.label != episodes[0].trigger.fault;
  });
  std::erase_if(faults, [&](const summary::Fault& each) {
    return !mark(each.from, each.kind == "link" ? "fault" : each.kind);
  });
  for (const summary::Fault& each : faults)
    mark(each.to,
         each.kind == "crash" ? "restart" : (each.kind == "partition" ? "healed" : "over"));
  const std::string end = "  " + findings::instant_text(run.duration);
  line.resize(std::max(line.find_last_not_of(' ') + 1, width - std::min(width, end.size())), ' ');
  return wording::in_words(line) + end;
}

double missed(const LabelledShares::value_type& row) {
  double sum = 0;
  for (const summary::Measured& share : row.second) sum += 1 - share.value_or(1);
  return sum;
}

std::string bar_chart(const std::vector<summary::ComparedRun>& runs,
                      const findings::Comparison::Row& row, std::size_t indent, std::size_t width) {
  double largest = 0;
  for (const double value : row.values) largest = std::fmax(largest, value);
  std::string text = std::string(indent, ' ') + row.title + "\n";
  for (std::size_t i = 0; i < runs.size(); ++i) {
    const auto length = static_cast<std::size_t>(
        std::ceil(row.values[i].value_or(0) / largest * static_cast<double>(width)));
    text += fmt::format("{:{}}{} {}\n", runs[i].name, indent, bars_of(Shares(length, 1), length),
                        row.cells[i]);
  }
  return text + "\n";
}

/// The rows of those who were served least. One row stands for all if all were served.
LabelledShares timeline_rows(const summary::Summary& run) {
  constexpr std::size_t max_rows = 3;
  LabelledShares rows;
  for (const summary::Workload& workload : run.workloads) {
    if (run.workloads.size() > 1 && workload.all().operations < 10) continue;
    for (const auto& [places, shares] : workload.timeline) {
      std::string label = run.workloads.size() > 1 ? ", " + workload.name : "";
      if (workload.timeline.size() == 2 &&
          places.size() >
              std::min(workload.timeline[0].places.size(), workload.timeline[1].places.size()))
        label += " elsewhere";
      else if (workload.timeline.size() > 1)
        label += " in " + wording::listed(places, 2);
      rows.emplace_back(label, shares);
    }
  }
  cold_sort(rows, std::greater{}, missed);
  if (!rows.empty() && missed(rows[0]) == 0) return {{"", rows[0].second}};
  rows.resize(std::min(rows.size(), max_rows));
  return rows;
}

}  // namespace

std::string timeline_text(const std::vector<summary::ComparedRun>& runs,
                          const findings::Comparison::Row& instead) {
  std::vector<LabelledShares> by_run;
  std::size_t indent = 0;
  for (const summary::ComparedRun& run : runs) {
    for (auto& [label, shares] : by_run.emplace_back(timeline_rows(run.summary))) {
      label.insert(0, runs.size() > 1 ? run.name : "served");
      indent = std::max(indent, layout::display_width(label) + 2);
    }
  }
  const std::size_t width = std::clamp(layout::page_width(), indent + 20, indent + 60) - indent;
  const auto is_full = [](const LabelledShares& rows) {
    return rows.empty() || missed(rows[0]) == 0;
  };
  if (!instead.title.empty() && std::ranges::all_of(by_run, is_full))
    return bar_chart(runs, instead, indent, width - 12);
  std::string text = runs.size() > 1 ? std::string(indent, ' ') + "share of requests served\n" : "";
  for (std::size_t i = 0; i < runs.size(); ++i) {
    for (const auto& [label, shares] : by_run[i]) {
      text += fmt::format("{:{}}{}", label, indent, bars_of(shares, width));
      text.replace(text.find_last_not_of(' ') + 1, width + indent, "\n");
    }
    const std::string marks = marks_of(runs[i].summary, width);
    if (i + 1 == runs.size() || marks != marks_of(runs[i + 1].summary, width))
      text += std::string(indent, ' ') + marks + "\n";
  }
  return indent == 0 ? "" : text + "\n";
}

}  // namespace faultline
