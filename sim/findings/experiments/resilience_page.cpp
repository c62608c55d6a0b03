#include <fmt/ranges.h>

#include "sim/findings/clauses.hpp"
#include "sim/findings/experiments/pages.hpp"
#include "sim/findings/resilience.hpp"

namespace faultline::findings {
namespace {

bool is_harmless(const StoredYear::Mode& mode) {
  return mode.downtime == 0 && !(mode.lost_writes > 0) && mode.violated.empty() &&
         mode.harms.empty() && mode.consumers.empty();
}

/// The cause of a failure's errors, and what it does to data.
std::string cause_and_harms(const StoredYear::Mode& mode) {
  Names parts;
  if (!mode.cause.empty()) parts.push_back(mode.cause);
  if (mode.lost_writes > 0) {
    parts.push_back(wording::counted(mode.lost_writes, "write") + " lost" +
                    kinds_of_loss_text(mode.rolled_back_writes, mode.discarded_writes));
  }
  if (const Names& violated = mode.violated; !violated.empty()) {
    parts.push_back("violates " + violated[0] +
                    (violated.size() > 1 ? fmt::format(" and {} more", violated.size() - 1) : ""));
  }
  parts.insert(parts.end(), mode.harms.begin(), mode.harms.end());
  return fmt::format("{}", fmt::join(parts, "; "));
}

Cell downtime_cell(Measured seconds) { return range_cell(seconds, "duration", long_duration); }

Cell yearly_cell(Measured count) { return {wording::rounded(count, 2), count, "none"}; }

/// The terminal only lists the failures that do no harm.
Table mode_table(const StoredYear& year, Medium medium) {
  Table table{"modes", "failures"};
  table.text_columns = {"cause; other harms"};
  const auto group_of = [](const StoredYear::Mode& mode) {
    return mode.single_point_of_failure ? 0U : mode.kind == "overlap" ? 2U : 1U;
  };
  constexpr std::array groups{"single points of failure", "other failures", "overlapping failures"};
  Names harmless;
  for (unsigned group = 0; group < groups.size(); ++group) {
    const std::size_t first = table.rows.size();
    for (const StoredYear::Mode& mode : year.modes) {
      if (group_of(mode) != group) continue;
      if (medium == Medium::terminal && is_harmless(mode)) {
        if (mode.kind != "overlap") harmless.push_back(mode.name);
        continue;
      }
      if (table.rows.size() == first) table.rows.push_back({groups.at(group)});
      table.rows.push_back({mode.name});
      if (medium == Medium::report)
        table.put("times a year", mode.per_year.known() ? yearly_cell(mode.per_year) : Cell());
      table.put("availability", quantity_cell(mode.availability, "fraction"));
      table.put("outage", downtime_cell(mode.outage));
      table.put(medium == Medium::report ? "downtime a year" : "a year",
                downtime_cell(mode.downtime));
      table.put("share", range_cell(mode.share, "fraction", wording::whole_percent));
      table.put("cause; other harms", {cause_and_harms(mode)});
    }
  }
  if (!table.rows.empty())
    table.notes = {"Availability and outage are those of one failure, until its repair."};
  if (year.without_failures.failed > 0.99 * year.without_failures.requests) {
    table.notes.emplace_back(
        "The harm of failures is unknown, since requests already fail without them.");
  } else if (!harmless.empty()) {
    table.notes.push_back(fmt::format("no harm: {}", fmt::join(harmless, ", ")));
  }
  return table;
}

/// There is no table if there are no expectations.
Tables expectation_tables(const std::vector<StoredYear>& years) {
  Table table{.id = "expectations", .text_columns = {"expectation"}};
  for (const StoredYear& year : years) {
    const std::string whose = years.size() > 1 ? year.scenario + ": " : "";
    for (const auto& [text, found, met] : year.expectations) {
      table.rows.push_back({met ? "met" : "unmet"});
      table.put("expectation", {.text = fmt::format("{}{} (found {})", whose, text, found),
                                .tone = met ? Tone::good : Tone::bad});
    }
  }
  return table.rows.empty() ? Tables() : Tables{table};
}

}  // namespace

Page page_of_year(const StoredYear& year, Medium medium) {
  Page page{medium == Medium::report ? year.scenario + ": resilience" : ""};
  page.findings = as_findings(year.findings);
  page.tables = expectation_tables({year});
  page.tables.push_back(mode_table(year, medium));
  page.tables.push_back({.id = "assumptions",
                         .title = fmt::format("assumptions for {} (seed {}, {} runs)",
                                              year.scenario, year.seed, year.drills.runs),
                         .notes = year.notes});
  return page;
}

Page page_of_designs(const std::vector<StoredYear>& years, const Findings& compared) {
  Page page;
  Table table{"designs"};
  Table assumptions{"assumptions", "assumptions"};
  for (const StoredYear& year : years) {
    const std::string whose = year.scenario + ": ";
    table.rows.push_back({year.scenario});
    table.put("nines", range_cell(year.metrics.nines, "none", nines_text));
    table.put("downtime a year", downtime_cell(year.downtime.value));
    table.put("range",
              {long_duration(year.downtime.low) + " to " + long_duration(year.downtime.high)});
    table.put("critical hosts", {std::to_string(year.metrics.single_points_of_failure)});
    table.put("writes lost a year", yearly_cell(year.metrics.lost_writes));
    if (const auto& [monthly, currency] = year.cost; monthly.known())
      table.put("cost a month", {wording::number(monthly) + " " + currency, monthly});
    if (!year.self_check.empty()) page.findings.push_back(Finding{whose + year.self_check});
    // The largest part of the downtime follows the nines.
    const std::size_t next = year.position_of("nines") + 1;
    if (next < year.findings.size() && next != year.position_of("import_caveat"))
      table.notes.push_back(whose + year.findings[next]);
    for (const std::string& note : year.notes) {
      const bool is_shared = std::ranges::all_of(
          years, [&](const StoredYear& other) { return std::ranges::contains(other.notes, note); });
      if (!is_shared || &year == years.data())
        assumptions.notes.push_back((is_shared ? "" : whose) + note);
    }
  }
  page.findings.insert(page.findings.end(), compared.begin(), compared.end());
  page.tables = expectation_tables(years);
  page.tables.insert(page.tables.end(), {table, assumptions});
  return page;
}

}  // namespace faultline::findings
