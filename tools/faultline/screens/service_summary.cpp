#include "tools/faultline/screens/service_summary.hpp"

#include <algorithm>
#include <cmath>
#include <map>

#include <fmt/format.h>

#include "sim/core/cold_sort.hpp"
#include "sim/run/wording.hpp"
#include "sim/summary/look_up.hpp"

#include "tools/faultline/terminal/terminal.hpp"

namespace faultline {
namespace {

/// "key order (91 of 4,056)"; of trials, "key order (in 3 of 5 trials)".
std::string violation_in_brief(const summary::Check& check, summary::Measured trials) {
  const std::string name = wording::in_words(check.model());
  if (trials.known())
    return fmt::format("{} (in {:g} of {:g} trials)", name, check.invalid, trials);
  return fmt::format("{} ({} of {})", name, wording::number(check.violations),
                     wording::number(check.checked));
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
  if (!names_a_node(metric))
    return wording::quantity(value, string_at(service, {"metrics", metric, "unit"}));
  const Json& nodes = service["nodes"];
  return value >= 0 && value < static_cast<double>(nodes.size())
             ? nodes[static_cast<std::size_t>(value)].get<std::string>()
             : "none";
}

}  // namespace

std::string verdicts_of_service(const summary::Summary& run, const summary::Service& service,
                                bool verbose) {
  std::string text;
  for (const auto& [name, measured, claimed] : service.guarantees)
    text += terminal::paragraph(
        fmt::format("{}: measured {}, claimed {}", wording::in_words(name), measured, claimed));
  std::map<std::string, std::vector<std::string>> by_verdict;
  std::vector<std::string> witnesses;
  for (const summary::Check& check : run.checks) {
    if (check.service != service.name) continue;
    std::string item =
        check.violated() ? violation_in_brief(check, run.trials) : wording::in_words(check.model());
    if (verbose && !check.reason.empty()) item += " (" + check.reason + ")";
    by_verdict[names_of(check.verdict).at(static_cast<std::size_t>(check.verdict))].push_back(
        std::move(item));
    if (check.witness.empty() || !(verbose || witnesses.empty())) continue;
    const std::string& explanation = check.witness[0].explanation;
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
