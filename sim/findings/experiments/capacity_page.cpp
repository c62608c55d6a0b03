#include <cmath>
#include <set>

#include <fmt/ranges.h>

#include "sim/findings/capacity.hpp"
#include "sim/findings/experiments/pages.hpp"

namespace faultline::findings {
namespace {

/// The positions of a few points that show the shape of the curve, and the two around the limit.
std::set<std::size_t> telling_points(const std::vector<capacity::Point>& curve) {
  std::size_t met = 0;
  for (std::size_t i = 0; i < curve.size(); ++i) {
    if (curve[i].missed.empty()) met = i;
  }
  std::set<std::size_t> shown{0, met, met + 1};
  for (const double share : {0.25, 0.5, 0.75, 0.9, 1.2}) {
    const auto nearest = std::ranges::min_element(curve, {}, [&](const capacity::Point& each) {
      return std::abs(each.factor - share * curve[met].factor);
    });
    shown.insert(static_cast<std::size_t>(nearest - curve.begin()));
  }
  return shown;
}

/// If several objectives are missed, the cell names the one that limits the capacity.
Cell objectives_cell(const StoredCapacity& answer, const capacity::Point& point) {
  if (point.missed.empty()) return {.text = "met", .tone = Tone::good};
  const bool limits = std::ranges::contains(point.missed, answer.limited_by);
  const std::size_t which = limits ? *answer.limited_by : point.missed[0];
  const capacity::Standing& own = answer.objectives.at(which);
  const std::string name = own.metric.empty() ? own.text.substr(0, own.text.find(' ')) : own.metric;
  return {.text = "missed: " + name + " " + reading_text(point.values.at(which), own.unit),
          .tone = Tone::bad};
}

/// The terminal shows only the worst workload.
Table curve_table(const StoredCapacity& answer, Medium medium) {
  Table table{"curve", answer.phase == "all" ? "load/s" : "load/s, " + answer.phase};
  const std::set<std::size_t> telling = telling_points(answer.curve);
  for (std::size_t i = 0; i < answer.curve.size(); ++i) {
    if (medium == Medium::terminal && !telling.contains(i)) continue;
    const capacity::Point& point = answer.curve[i];
    table.rows.push_back({wording::number(point.load)});
    table.put("goodput/s", {wording::number(point.goodput), point.goodput, "rate"});
    const auto put = [&](const capacity::Point::Served& served, const std::string& whose) {
      table.put(whose + "p50", quantity_cell(served.p50, "duration"));
      table.put(whose + "p99", quantity_cell(served.p99, "duration"));
      table.put(whose + "availability", quantity_cell(served.availability, "fraction"));
    };
    const bool several = point.workloads.size() > 1;
    capacity::Point::Served worst;
    for (const capacity::Point::Served& each : point.workloads) {
      if (medium == Medium::report) put(each, several ? each.name + " " : "");
      worst = {"", std::fmax(worst.p50, each.p50), std::fmax(worst.p99, each.p99),
               std::fmin(worst.availability, each.availability)};
    }
    if (medium == Medium::terminal) put(worst, several ? "worst " : "");
    table.put("utilisation", range_cell(point.utilisation, "fraction", wording::whole_percent));
    table.put("objectives", objectives_cell(answer, point));
  }
  table.text_columns = {"objectives"};
  return table;
}

}  // namespace

Page page_of_capacity(const StoredCapacity& answer, Medium medium) {
  Page page{answer.scenario + (medium == Medium::report ? ": capacity" : "")};
  page.findings = as_findings(answer.findings);
  if (!answer.capacity && !page.findings.empty()) page.findings[0].tone = Tone::bad;
  Table objectives{.id = "objectives", .title = "objectives", .text_columns = {""}};
  for (const capacity::Standing& each : answer.objectives) {
    objectives.rows.push_back({names_of(each.source).at(static_cast<std::size_t>(each.source))});
    objectives.put("", {each.text});
  }
  Table aside{"set_aside", "expectations set aside"};
  for (const auto& [what, why] : answer.set_aside)
    aside.notes.push_back(fmt::format("{} ({})", what, why));
  page.tables = {curve_table(answer, medium), objectives};
  if (!aside.notes.empty()) page.tables.push_back(aside);

  Names clauses{wording::counted(static_cast<double>(answer.runs), "run")};
  if (answer.capacity && answer.capacity->high.known()) {
    const double trials = answer.capacity->trials;
    clauses.push_back(trials > 1 ? fmt::format("the range is the 95 % confidence interval of {} "
                                               "trials (--trials narrows it)",
                                               trials)
                                 : "the range is that of one trial, without run-to-run variation");
  }
  clauses.insert(clauses.end(), answer.notes.begin(), answer.notes.end());
  page.remarks = {fmt::format("{}.", fmt::join(clauses, "; "))};
  return page;
}

}  // namespace faultline::findings
