#include "sim/experiment/reproduce/changes.hpp"

#include <algorithm>
#include <fstream>
#include <string_view>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/core/csv.hpp"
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
  steps.erase(steps.begin(), steps.begin() + 4);
  while (steps.size() > 2 && (steps[0] == "kinds" || steps[0] == "regions" || steps[0] == "sides" ||
                              steps[0] == "tenants"))
    steps.erase(steps.begin(), steps.begin() + 2);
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
      if (std::ranges::contains(now, name)) continue;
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
  const std::vector<std::string_view> stored_lines = split_lines(stored);
  std::set<std::pair<std::string, std::string>> known{{"scope", "metric"}};
  for (const std::string_view line : stored_lines) known.insert(series_in(line));
  std::vector<std::string_view> lines = split_lines(now);
  std::erase_if(lines, [&](std::string_view line) { return !known.contains(series_in(line)); });
  const auto extends = [](std::string_view a, std::string_view b) {
    return a == b || (b.starts_with(a) && b[a.size()] == ',');
  };
  const auto [a, b] = std::ranges::mismatch(stored_lines, lines, extends);
  const bool has_stored = a != stored_lines.end();
  if (!has_stored && b == lines.end()) return {};
  return changed_line(static_cast<std::size_t>(a - stored_lines.begin()) + 1,
                      has_stored ? *a : "the end", b != lines.end() ? *b : "the end");
}

}  // namespace faultline
