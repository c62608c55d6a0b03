#include "sim/findings/comparison/products.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <ranges>

#include <fmt/ranges.h>

#include "sim/core/plain_text.hpp"
#include "sim/findings/comparison/comparison.hpp"
#include "sim/findings/comparison/rows.hpp"
#include "sim/findings/page_parts.hpp"
#include "sim/findings/topics.hpp"

namespace faultline::findings {
namespace {

/// Whether `one` has a preset that `other` lacks, and `other` does not merely lack that service.
bool substitutes(const Summary& one, const Summary& other) {
  const auto lacks = [](const Summary& run, const Service& service) {
    return !std::ranges::contains(run.services, service.preset, &Service::preset);
  };
  return std::ranges::any_of(one.services, [&](const Service& own) {
    if (own.preset.value_or("").empty() || !lacks(other, own)) return false;
    return other.services.contains(own.name) ||
           std::ranges::any_of(other.services, [&](const Service& each) {
             return !one.services.contains(each.name) && !each.embedded;
           });
  });
}

std::size_t worst_run(const Quantity& of) {
  return std::ranges::max(of.worse, {}, [&](std::size_t run) {
    return of.more_is_better ? -of.values[run].value : of.values[run].value;
  });
}

/// Returns " for writes in the minority" for a run's outage, and nothing for other quantities.
std::string extent_of(const Quantity& of, const Summary& run) {
  if (of.id != "outage.longest") return "";
  const summary::Outage own = run.longest_outage(run.workloads[of.metric.of]);
  return own.length > 0 ? fmt::format("{}", fmt::join(extent_phrases(own), "")) : "";
}

/// Returns "postgres had an outage of 21.8 s (mysql: 7.00 s)". Runs that lost about as many writes
/// as the worst one are named with it, since chance decides their order.
std::string contrast(const Quantity& of, const ComparedRuns& runs, const Names& names) {
  const std::size_t worst = worst_run(of);
  const Row row = of.row();
  Names alike, values, others;
  for (std::size_t run = 0; run < runs.size(); ++run) {
    const std::string value = row.cells[run].text + extent_of(of, runs[run].summary);
    if (run == worst || (of.subject == "losses" && of.worse.contains(run) &&
                         of.values[run] > 0.8 * of.values[worst])) {
      alike.push_back(names[run]);
      values.push_back(value);
    } else {
      others.push_back(names[run] + ": " + value);
    }
  }
  const Summary& run = runs[worst].summary;
  const bool are_conflicts =
      of.id == "lost_writes" && run.total("discarded_writes") >= of.values[worst];
  std::string predicate =
      are_conflicts ? "had {} acknowledged writes overwritten in conflicts" : of.says.worse;
  replace_all(predicate, "{}", wording::listed(values));
  return fmt::format("{} {}{} ({})", wording::listed(alike), predicate,
                     of.chart == "latency" ? of.says.when : "", fmt::join(others, ", "));
}

/// Whether the best run had no outage only because its failures were spread over all clients.
bool is_only_spread(const Quantity& of, const ComparedRuns& runs) {
  const auto failed = [&](std::size_t run) {
    return 1 - runs[run].summary.workloads[of.metric.of].all().availability;
  };
  return of.id == "outage.longest" && of.values[of.best] == 0 &&
         std::abs(std::log(failed(worst_run(of)) / failed(of.best))) < std::log(1.25);
}

/// Says what the better runs pay for a difference, if anything: fewer answers for fewer losses, or
/// stale reads for speed.
Sentences other_side(const Quantity& lead, const ComparedRuns& runs, const Names& names) {
  const std::size_t worst = worst_run(lead);
  if (lead.subject == "losses") {
    for (const Quantity& each : quantities_of_harms(runs)) {
      if (each.id == "availability" && each.differs() && !each.worse.contains(worst))
        return fmt::format("But {}.", contrast(each, runs, names));
    }
  }
  const auto may_be_stale = [&](std::size_t run) {
    return !runs[run].summary.risk("stale_reads").empty();
  };
  if (lead.subject != "latency" || !may_be_stale(lead.best) || may_be_stale(worst)) return "";
  return fmt::format("But {} can serve stale reads.", names[lead.best]);
}

/// Returns the contrast under a condition, with its cause.
Finding difference(const std::string& when, const Quantity& of, const ComparedRuns& runs,
                   const Names& names) {
  const std::size_t worst = worst_run(of);
  const Summary& run = runs[worst].summary;
  std::string cause = of.harms.contains(worst) ? harm_cause_text(of.harms.at(worst), run) : "";
  if (cause.empty() && of.cause) cause = of.cause(run, runs[of.best].summary);
  if (is_only_spread(of, runs))
    return {
        .harm =
            fmt::format("{}, {} and {} failed about as many requests for {}{}.", when,
                        names[of.best], names[worst], of.text_of(of.values[worst]), because(cause)),
        .chart = of.chart,
        .caveats = fmt::format("{} spread the failures over all clients, and {} had an outage{}.",
                               names[of.best], names[worst], extent_of(of, run)),
        .id = "product_difference"};
  // A count of lost writes depends on the fault's length and the load, so the sentence gives both.
  const std::string extent =
      of.subject != "losses" || run.faults.empty()
          ? ""
          : fmt::format(" ({}, {} requests/s)",
                        wording::duration(run.faults[0].to - run.faults[0].from),
                        wording::rounded(run.workloads.front().all().operations / run.duration, 1));
  return {
      .harm = fmt::format("{}{}, {}{}.", when, extent, contrast(of, runs, names), because(cause)),
      .chart = of.chart,
      .caveats = other_side(of, runs, names),
      .id = "product_difference"};
}

/// Returns the outage on the best side of a partition, if the runs differ in it.
std::optional<Quantity> slow_failover(const ComparedRuns& runs) {
  const Quantities all = quantities_of_harms(runs);
  const auto outage = std::ranges::find(all, "outage.longest", &Quantity::id);
  const auto best_side = std::ranges::find(all, "sides.best.outage", &Quantity::id);
  if (best_side == all.end() || !best_side->differs()) return std::nullopt;
  Quantity found = *best_side;
  found.title = "outage on the best side";
  found.says.worse = "had an outage of {} even on the best side";
  found.subject = outage->subject;
  return found;
}

/// Returns the usual median that differs most.
std::optional<Quantity> usual_latency(const ComparedRuns& runs) {
  std::optional<Quantity> most;
  for (const Quantity& each : further_quantities(runs, {}, {})) {
    if (each.subject == "latency" && each.always_shown && each.differs() &&
        (!most || each.spread() > most->spread()))
      most = each;
  }
  return most;
}

/// Adds the rows of a condition below its heading.
void add_condition_rows(Table& table, const StudiedCondition& condition,
                        const Quantities& quantities) {
  table.rows.push_back({condition.options});
  for (const Quantity& each : quantities) {
    table.rows.push_back(each.row());
    if (each.id != "outage.longest") continue;
    if (const auto extent = extent_row(condition.runs, each.metric.of))
      table.rows.push_back(*extent);
  }
}

/// Puts the differences first, and turns all other findings but those on products into details.
void put_first(Findings& findings, Findings leads) {
  leads.resize(std::min(leads.size(), max_findings));
  std::erase_if(findings, [](const Finding& each) { return each.id == "no_difference"; });
  for (Finding& each : findings) each.is_detail = each.id != "product";
  findings.insert(findings.begin(), leads.begin(), leads.end());
}

}  // namespace

bool are_different_products(const ComparedRuns& runs) {
  return any_run(runs, [&](const Summary& one) {
    return any_run(runs, [&](const Summary& other) { return substitutes(one, other); });
  });
}

bool describe_products(Page& page, const std::vector<PageSetup>& setups, std::size_t side) {
  bool has_own = false;
  for (const std::string& product : setups[side].products) {
    const auto has_it = [&](const PageSetup& each) {
      return std::ranges::contains(each.products, product);
    };
    if (std::ranges::all_of(setups, has_it)) continue;
    has_own = true;
    if (std::ranges::none_of(setups | std::views::take(side), has_it))
      page.findings.push_back({.harm = product, .id = "product"});
  }
  return has_own;
}

void lead_with_differences(Page& page, const ComparedRuns& usual,
                           const std::vector<StudiedCondition>& tried) {
  Table& table = page.tables.front();
  const auto differences = largest_differences(usual, tried, false);
  if (!differences.empty()) table.rows.insert(table.rows.begin(), Row{"without a fault"});
  Findings leads;
  const auto latency = usual_latency(usual);
  std::map<std::string, std::size_t> winners;  // They are by the subjects that have a sentence.
  if (latency) winners[latency->subject] = usual.size();
  page.bars.reset();
  for (auto [condition, quantities] : differences) {
    if (const auto failover = slow_failover(condition->runs); failover && quantities.size() < 2)
      quantities.push_back(*failover);
    add_condition_rows(table, *condition, quantities);
    // A subject is told again if its winner now clearly loses.
    const auto fresh = std::ranges::find_if(quantities, [&](const Quantity& each) {
      const auto told = winners.find(each.subject);
      return !each.says.worse.empty() &&
             (told == winners.end() || (told->second == worst_run(each) && each.spread() > 1.5));
    });
    if (fresh == quantities.end()) continue;
    winners[fresh->subject] = fresh->best;
    leads.push_back(difference(condition->when, *fresh, condition->runs, table.columns));
    if (page.bars || fresh->row().is_complement || is_only_spread(*fresh, condition->runs))
      continue;
    page.bars = {"bars", "", table.columns, "", {fresh->row()}};
    page.bars->rows[0].title = fresh->title + " " + as_clause(condition->when);
  }
  if (latency) {
    leads.insert(leads.begin() + (leads.empty() ? 0 : 1),
                 difference("Without a fault", *latency, usual, table.columns));
    if (!page.bars) page.bars = {"bars", "", table.columns, "", {latency->row()}};
  }
  if (!leads.empty()) put_first(page.findings, std::move(leads));
  if (!differences.empty()) return;
  const Names note = differences_table(usual, tried, false).notes;
  page.remarks.insert(page.remarks.begin(), note.begin(), note.end());
  if (const auto none = std::ranges::find(page.findings, "no_difference", &Finding::id);
      none != page.findings.end())
    none->harm = "No clear difference was found in what clients saw, with or without a fault.";
}

}  // namespace faultline::findings
