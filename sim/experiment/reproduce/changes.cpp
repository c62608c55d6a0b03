#include "sim/experiment/reproduce/changes.hpp"

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <map>
#include <string_view>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/core/csv.hpp"
#include "sim/core/escape.hpp"
#include "sim/run/metrics/series_file.hpp"
#include "sim/scenario/json/document.hpp"
#include "sim/scenario/json/strict.hpp"

namespace faultline {
namespace {

/// "latency.p99" of "/workloads/w/phases/all/kinds/get/latency/p99/value"; outside of phases, the
/// section of the file.
std::string changed_metric(const Json::json_pointer& at) {
  std::vector<std::string> steps = steps_of(at.to_string()).value_or(std::vector<std::string>{});
  if (steps.size() > 2 && steps[0] == "scenarios") steps.erase(steps.begin(), steps.begin() + 2);
  if (steps.empty()) return "everything";
  if (steps.size() > 2 && steps[0] == "checks") return "check " + steps[1];
  if (steps.size() < 5 || steps[2] != "phases") {
    return steps.size() > 2 && (steps[0] == "workloads" || steps[0] == "services") ? steps[2]
                                                                                   : steps[0];
  }
  const bool split =
      steps.size() > 6 && (steps[4] == "kinds" || steps[4] == "regions" || steps[4] == "sides");
  steps.erase(steps.begin(), steps.begin() + (split ? 6 : 4));
  const std::set<std::string> of_estimate{"value", "low", "high", "trials"};
  if (steps.size() > 1 && of_estimate.contains(steps.back())) steps.pop_back();
  return fmt::format("{}", fmt::join(steps, "."));
}

void note_change(Changes& changes, const Json::json_pointer& at, const Json* stored,
                 const Json* now) {
  const auto shown = [](const Json* value) {
    return value == nullptr ? std::string("nothing") : value->dump(-1, ' ', true).substr(0, 60);
  };
  changes.lines.push_back(fmt::format("{}: {}, now {}", at.to_string(), shown(stored), shown(now)));
  changes.metrics.insert(changed_metric(at));
}

/// Whether the value at `at` is a sentence for people, or one of a list of them.
bool is_explanation(Json::json_pointer at) {
  if (!at.empty() && list_position(at.back())) at.pop_back();
  const std::set<std::string> keys{"explanation", "reason", "why"};
  return !at.empty() && keys.contains(at.back());
}

void collect_changes(Changes& changes, const Json::json_pointer& at, const Json& stored,
                     const Json& now) {
  if (stored == now) return;
  if (stored.is_string() && now.is_string() && is_explanation(at)) {
    changes.reworded = true;
  } else if (stored.is_object() && now.is_object()) {
    for (const auto& [key, value] : stored.items()) {
      if (now.contains(key)) {
        collect_changes(changes, at / key, value, now[key]);
      } else {
        note_change(changes, at / key, &value, nullptr);
      }
    }
    for (const auto& [key, value] : now.items()) {
      if (!stored.contains(key)) changes.added.push_back((at / key).to_string());
    }
  } else if (!stored.is_array() || !now.is_array()) {
    note_change(changes, at, &stored, &now);
  } else if (!at.empty() && at.back() == "figures") {  // the names of a model's own metrics
    for (const Json& name : stored) {
      if (std::find(now.begin(), now.end(), name) != now.end()) continue;
      note_change(changes, at, &name, nullptr);
    }
  } else {
    for (std::size_t i = 0; i < std::max(stored.size(), now.size()); ++i) {
      if (i < stored.size() && i < now.size()) {
        collect_changes(changes, at / i, stored[i], now[i]);
      } else {
        note_change(changes, at / i, i < stored.size() ? &stored[i] : nullptr,
                    i < now.size() ? &now[i] : nullptr);
      }
    }
  }
}

std::vector<std::string_view> split_lines(std::string_view text) {
  std::vector<std::string_view> lines;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    lines.push_back(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return lines;
}

Changes changed_line(std::size_t number, std::string_view stored, std::string_view now) {
  Changes changes;
  changes.lines.push_back(
      fmt::format("line {}: {}, now {}", number, stored.substr(0, 120), now.substr(0, 120)));
  return changes;
}

/// `extends(stored, now)` says whether a line has all that the stored one has.
template <class Extends>
Changes first_changed_line(std::string_view stored_text,
                           const std::vector<std::string_view>& stored,
                           const std::vector<std::string_view>& now, Extends extends) {
  const auto [a, b] = std::mismatch(stored.begin(), stored.end(), now.begin(), now.end(), extends);
  if (a == stored.end() && b == now.end()) return {};
  const char* const place = a == stored.end() ? stored_text.data() + stored_text.size() : a->data();
  return changed_line(static_cast<std::size_t>(std::count(stored_text.data(), place, '\n')) + 1,
                      a == stored.end() ? "the end" : *a, b == now.end() ? "the end" : *b);
}

/// The scope and the metric of a line of a time series.
std::pair<std::string, std::string> series_in(std::string_view line) {
  CsvRow row;
  try {
    CsvScanner(line).next(row);
  } catch (const CsvError&) {  // a damaged line differs from every line of today
  }
  row.cells.resize(4);
  return {row.cells[1].text, row.cells[3].text};
}

/// A line of a time series of release 0.1, which did not escape names, as it is written today.
std::string with_escaped_name(std::string_view line) {
  const std::size_t from = line.find(',', line.find(',') + 1) + 1;
  const std::size_t to = std::min(line.find(',', from), line.size());
  return fmt::format("{}{}{}", line.substr(0, from), csv_field(line.substr(from, to - from)),
                     line.substr(to));
}

/// The scope, name and metric of a line of timeseries.csv.
std::string_view label_in(std::string_view line) {
  line.remove_prefix(line.find(',') + 1);
  return line.substr(0, line.rfind(','));
}

/// Earlier releases wrote every row of the settling time. If `stored` is of one, this removes from
/// it the repeats that `now` leaves out, and from `now` the rows that close its series. A series
/// that has a gap in `stored`, or ends early there, keeps its closing row, and so differs.
void align_settling(std::vector<std::string_view>& stored, std::vector<std::string_view>& now) {
  const auto marker = std::ranges::find(now, changes_only_marker, label_in);
  if (marker == now.end() || std::ranges::count(stored, changes_only_marker, label_in) > 0) return;
  const auto time_in = [](std::string_view line) {
    return std::strtod(std::string(line).c_str(), nullptr);
  };
  const double from = time_in(*marker);
  const double end = time_in(now.back());
  const auto value_in = [](std::string_view line) { return line.substr(line.rfind(',') + 1); };
  const double interval = time_in(value_in(*marker));
  struct Latest {
    std::string_view value;
    double at = -1;
    bool has_gap = false;
  };
  std::map<std::string_view, Latest> latest;  // of the stored series that `now` closes, by label
  for (auto line = now.rbegin(); end > from && time_in(*line) == end; ++line)
    latest[label_in(*line)];
  const auto skips = [&](const Latest& series, double at) {
    return at - series.at > 1.5 * interval;
  };
  std::erase_if(stored, [&](std::string_view line) {
    const double at = time_in(line);
    if (at < from) return false;
    auto found = latest.find(label_in(line));
    if (found == latest.end()) found = latest.find(label_in(with_escaped_name(line)));
    if (found == latest.end()) return false;
    Latest& series = found->second;
    series.has_gap |= series.at >= 0 && skips(series, at);
    series.at = at;
    return std::exchange(series.value, value_in(line)) == value_in(line);
  });
  std::erase_if(now, [&](std::string_view line) {
    const auto found = latest.find(label_in(line));
    return found != latest.end() && time_in(line) == end && !found->second.has_gap &&
           !skips(found->second, end);
  });
}

}  // namespace

Changes changes_in_json(const Json& stored, const Json& now) {
  Changes changes;
  collect_changes(changes, Json::json_pointer(), stored, now);
  return changes;
}

Changes changes_in_history(const std::string& stored, const std::string& now) {
  std::ifstream stored_file(stored, std::ios::binary);
  std::ifstream file(now, std::ios::binary);
  std::string a;
  std::string b;
  for (std::size_t number = 1;; ++number) {
    const bool has_stored = static_cast<bool>(std::getline(stored_file, a));
    const bool has_now = static_cast<bool>(std::getline(file, b));
    if (!has_stored && !has_now) return {};
    if (has_stored && has_now &&
        (a == b || changes_in_json(parse_or_discard(a), parse_or_discard(b)).lines.empty())) {
      continue;
    }
    return changed_line(number, has_stored ? a : "the end", has_now ? b : "the end");
  }
}

Changes changes_in_series(const std::string& stored, const std::string& now) {
  std::vector<std::string_view> stored_lines = split_lines(stored);
  std::set<std::pair<std::string, std::string>> known{{"scope", "metric"}};
  for (const std::string_view line : stored_lines) known.insert(series_in(line));
  std::vector<std::string_view> lines = split_lines(now);
  align_settling(stored_lines, lines);
  std::erase_if(lines, [&](std::string_view line) { return !known.contains(series_in(line)); });
  const auto extends = [](std::string_view a, std::string_view b) {
    return a == b || (b.starts_with(a) && b[a.size()] == ',');
  };
  return first_changed_line(stored, stored_lines, lines,
                            [&](std::string_view a, std::string_view b) {
                              return extends(a, b) || extends(with_escaped_name(a), b);
                            });
}

}  // namespace faultline
