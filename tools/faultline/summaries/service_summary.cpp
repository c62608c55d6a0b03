#include "tools/faultline/summaries/service_summary.hpp"

#include <algorithm>
#include <cmath>
#include <map>

#include <fmt/format.h>

#include "sim/core/cold_sort.hpp"
#include "sim/experiment/findings/result_view.hpp"
#include "sim/experiment/findings/service_metrics.hpp"
#include "sim/run/result/caveats.hpp"
#include "sim/summary/wording.hpp"

#include "tools/faultline/summaries/summary.hpp"
#include "tools/faultline/summaries/trial_summary.hpp"
#include "tools/faultline/terminal/terminal.hpp"

namespace faultline {
namespace {

/// "key order (91 of 4,056)"; of trials, "key order (in 3 of 5 trials)".
std::string violation_in_brief(const std::string& name, const Json& check, const Json& result) {
  if (check.contains("invalid")) {
    return fmt::format("{} (in {} of {} trials)", wording::in_words(name), check["invalid"].dump(),
                       result["trials"].dump());
  }
  return fmt::format("{} ({} of {})", wording::in_words(name), wording::number(check["violations"]),
                     wording::number(check["checked"]));
}

/// Whether a metric of a part is the number of one of the service's nodes.
bool names_a_node(const std::string& metric) { return metric == "leader" || metric == "owner"; }

bool less_is_better(const Json& service, const std::string& metric) {
  return member_at(service, {"metrics", metric, "better"}) == "less";
}

/// The peak of what should be small; of anything else the value at the end.
double value_of_part(const Json& service, const Json& part, const std::string& metric) {
  const double at_end = number_at(part, {"at_end", metric});
  return less_is_better(service, metric) ? std::fmax(at_end, number_at(part, {"peak", metric}))
                                         : at_end;
}

std::string part_cell(const Json& service, const Json& part, const std::string& metric) {
  const double value = value_of_part(service, part, metric);
  if (!names_a_node(metric)) return metric_text(service, metric, value);
  const Json& nodes = service["nodes"];
  return value >= 0 && value < static_cast<double>(nodes.size())
             ? nodes[static_cast<std::size_t>(value)].get<std::string>()
             : "none";
}

}  // namespace

std::string headline_table(const Json& result, const std::string& service, const Json* trials) {
  const Json& own = result["services"][service];
  std::vector<std::string> headings{""};
  std::vector<std::pair<std::string, double>> columns;  // a metric and its largest value
  for (const std::string& metric : headline_metrics(own)) {
    double largest = 0;
    for (const Json& phase : own["phases"])
      largest = std::fmax(largest, number_at(phase, {metric}));
    if (largest == 0) continue;
    columns.emplace_back(metric, largest);
    headings.push_back(wording::in_words(metric));
  }
  if (columns.empty()) return "";
  terminal::Table table(headings);
  bool has_mark = false;
  for (const std::string& phase : phase_names({&result, 1})) {
    if (phase == more_phases) table.add({"  " + phase}, terminal::Tone::dim);
    if (!own["phases"].contains(phase)) continue;
    std::vector<std::string> row{"  " + phase};
    std::vector<std::size_t> anomalies;
    for (const auto& [metric, largest] : columns) {
      const Json& style = own["metrics"][metric];
      const double value = number_at(own["phases"][phase], {metric});
      if (value > 0 && style["type"] == "counter" && less_is_better(own, metric)) {
        anomalies.push_back(row.size());
      }
      row.push_back(trials == nullptr
                        ? metric_text(own, metric, value)
                        : plus_minus((*trials)["services"][service]["phases"][phase][metric],
                                     style_in(style["unit"], value)));
      if (!is_understated(own, phase, metric)) continue;
      row.back().insert(0, "†");
      has_mark = true;
    }
    table.add(row);
    for (const std::size_t column : anomalies) table.tint(column, terminal::Tone::bad);
  }
  constexpr const char* footnote =
      "  † understated: it leaves out slower work that was unfinished at the end\n";
  return table.text() + (has_mark ? terminal::tinted(footnote, terminal::Tone::dim) : "");
}

std::vector<std::pair<std::string, const Json*>> monitor_checks(const Json& result,
                                                                const std::string& service) {
  std::vector<std::pair<std::string, const Json*>> checks;
  for (const auto& [name, check] : member_at(result, {"checks"}).items()) {
    if (member_at(check, {"service"}) != service) continue;
    checks.emplace_back(name.substr(0, name.find(' ')), &check);
  }
  return checks;
}

std::string verdicts_of_service(const Json& result, const std::string& service, bool verbose) {
  std::string text;
  for (const auto& [name, words] : member_at(result, {"services", service, "guarantees"}).items()) {
    text += terminal::paragraph(fmt::format("{}: measured {}, claimed {}", wording::in_words(name),
                                            words["measured"].get<std::string>(),
                                            words["claimed"].get<std::string>()));
  }
  std::map<std::string, std::vector<std::string>> by_verdict;
  std::vector<std::string> witnesses;
  for (const auto& [name, check] : monitor_checks(result, service)) {
    const std::string verdict = check->at("verdict");
    std::string item =
        verdict == "invalid" ? violation_in_brief(name, *check, result) : wording::in_words(name);
    if (verbose && check->contains("reason")) {
      item += fmt::format(" ({})", check->at("reason").get<std::string>());
    }
    by_verdict[verdict].push_back(std::move(item));
    const Json& witness = member_at(*check, {"witness"});
    if (witness.empty() || !(verbose || witnesses.empty())) continue;
    const std::string explanation = witness[0]["explanation"];
    if (std::ranges::count(witnesses, explanation) == 0) witnesses.push_back(explanation);
  }
  const auto add = [&](const char* verdict, const char* lead, terminal::Tone tone) {
    if (!by_verdict.contains(verdict)) return;
    text += terminal::tinted(terminal::filled(by_verdict[verdict], ", ", lead), tone);
  };
  add("invalid", "  violated: ", terminal::Tone::bad);
  for (const std::string& each : witnesses) text += terminal::paragraph(each, "  counterexample: ");
  add("valid", "  passed:   ", terminal::Tone::plain);
  if (verbose) add("unknown", "  unknown:  ", terminal::Tone::dim);
  return text;
}

std::string worst_parts(const Json& service) {
  constexpr std::size_t max_rows = 5;
  const Json& all = member_at(service, {"parts"});
  if (all.size() < 2) return "";
  std::vector<std::string> metrics;
  std::vector<const Json*> parts;
  for (const Json& part : all) {
    parts.push_back(&part);
    for (const auto& [metric, unused] : part["at_end"].items()) {
      if (std::ranges::count(metrics, metric) == 0) metrics.push_back(metric);
    }
  }
  std::ranges::stable_partition(
      metrics, [&](const std::string& metric) { return less_is_better(service, metric); });
  // By what should be small, then by the largest of its other values.
  cold_sort(parts, std::greater{}, [&](const Json* part) {
    std::vector<double> key{0};
    for (const std::string& metric : metrics) {
      const double value = std::fmax(0, value_of_part(service, *part, metric));
      if (less_is_better(service, metric)) {
        key.insert(key.end() - 1, value);
      } else if (!names_a_node(metric)) {
        key.back() = std::max(key.back(), value);
      }
    }
    return key;
  });
  parts.resize(std::min(parts.size(), max_rows));
  std::vector<std::string> headings{
      parts.size() < all.size() ? fmt::format("  worst {} of {} parts", parts.size(), all.size())
                                : "  parts"};
  for (const std::string& metric : metrics) {
    headings.push_back((less_is_better(service, metric) ? "peak " : "") +
                       wording::in_words(metric));
  }
  headings.emplace_back();
  terminal::Table table(headings);
  for (const Json* part : parts) {
    std::vector<std::string> row{"    " + part->at("name").get<std::string>()};
    for (const std::string& metric : metrics) row.push_back(part_cell(service, *part, metric));
    row.push_back(part->at("description"));
    table.add(row);
  }
  table.drop_columns_of({""}, metrics.size() + 1);
  return table.text();
}

}  // namespace faultline
