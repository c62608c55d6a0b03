#include "sim/findings/comparison/study.hpp"

#include <algorithm>
#include <set>

#include <fmt/ranges.h>

#include "sim/core/lists.hpp"
#include "sim/core/plain_text.hpp"
#include "sim/findings/comparison/comparison.hpp"
#include "sim/findings/comparison/study_rows.hpp"
#include "sim/findings/page_parts.hpp"
#include "sim/findings/topics.hpp"

namespace faultline::findings {
namespace {

bool has_faults(const Summary& run) { return !run.faults.empty(); }

/// Returns the faults of a condition, and names the designs if they have different ones.
std::string faults_text(const StudiedCondition& condition) {
  const Names& first = condition.setups[0].faults;
  if (std::ranges::count(condition.setups, first, &PageSetup::faults) ==
      std::ssize(condition.setups))
    return wording::listed(first);
  Names each;
  for (std::size_t i = 0; i < condition.runs.size(); ++i) {
    if (const Names& own = condition.setups[i].faults; !own.empty())
      each.push_back(fmt::format("{} in {}", wording::listed(own), condition.runs[i].name));
  }
  return fmt::format("{}", fmt::join(each, ", "));
}

/// Gives each design its cell, or says that it has no run.
Row with_all_designs(const Row& row, const Names& designs, const StudiedCondition& condition,
                     bool is_first) {
  Row wide = row;
  wide.cells.clear();
  auto next = row.cells.begin();
  for (const std::string& design : designs) {
    const bool is_missing = condition.missing.contains(design);
    wide.cells.push_back(!is_missing ? *next++ : Cell{is_first ? "not run" : ""});
  }
  return wide;
}

void add_group(Table& table, const std::vector<Row>& rows, const Names& designs,
               const StudiedCondition& condition) {
  table.rows.push_back({condition.name});
  const std::size_t first = table.rows.size();
  for (const Row& row : rows) {
    if (!row.cells.empty())
      table.rows.push_back(with_all_designs(row, designs, condition, table.rows.size() == first));
  }
}

std::vector<Row> chosen_rows(const ComparedRuns& runs, const Names& metrics,
                             const RowChoice& choice) {
  std::vector<Row> rows;
  for (const std::string& each : metrics) {
    rows.append_range(rows_of_metric(runs, each, choice.by));
    if (each != "availability" || choice.is_made()) continue;
    if (const auto place = worst_place_row(runs)) rows.push_back(*place);
  }
  return rows;
}

/// Says how a condition differs from what all conditions share. It is empty if it does not.
std::string condition_text(const StudiedCondition& condition, const Names& shared) {
  Names own = shared_phrases(condition.setups);
  std::erase_if(own, [&](const std::string& each) {
    return std::ranges::contains(shared, each) ||
           std::ranges::contains(condition.setups[0].faults, each);
  });
  if (const std::string faults = faults_text(condition); !faults.empty())
    own.insert(own.begin(), faults);
  if (own.empty()) return "";
  return fmt::format("\"{}\": {}, run of {} s.", condition.name, fmt::join(own, ", "),
                     wording::number(condition.runs[0].summary.duration));
}

/// The first finding has the worst harm of any design, and the others those of the other designs.
/// A harm that a design had under an earlier condition in the same words is `told` only once.
Findings findings_of_condition(const StudiedCondition& condition, std::set<std::string>& told) {
  std::vector<std::pair<summary::RunHarm, const ComparedRun*>> worst;
  for (const ComparedRun& run : condition.runs) {
    const auto harms = harms_of(run.summary);
    if (!harms.empty() && !harms[0].is_trifle && !harms[0].is_usual)
      worst.emplace_back(harms[0], &run);
  }
  cold_sort(worst, {},
            [](const auto& each) { return std::pair(each.first.group, -each.first.value); });
  Findings found;
  for (const auto& [harm, run] : worst) {
    const Findings own = findings_of_harm(run->summary, harm);
    if (own.empty() || !told.insert(run->name + own[0].text()).second) continue;
    Finding& each = found.emplace_back(own[0]);
    each.harm.all.front() =
        placed_in(fmt::format("{} under \"{}\"", run->name, condition.name), each.harm.all.front());
    if (own.size() > 1 && each.cause.empty()) each.cause = own[1].harm;
    each.is_detail = found.size() > 1;
  }
  return found;
}

bool is_anomaly(const std::string& metric) {
  return is_one_of(metric, {"backward_reads", "missed_own_writes", "lost_updates", "write_skews",
                            "lost_writes"});
}

constexpr double min_latency_gap = 0.005;

double gap_of(const Quantity& of) {
  return std::abs(of.values[*of.worse.begin()] - of.values[of.best]);
}

bool are_alike(const Quantity& one, const Quantity& other) {
  return one.id == other.id && std::ranges::equal(one.values, other.values, [](double a, double b) {
           return std::abs(a - b) <= 0.2 * std::max(a, b);
         });
}

/// One or two writes are lost by chance where both runs can lose some.
bool is_telling(const Quantity& harm, const ComparedRuns& runs) {
  const bool is_chance = harm.id == "lost_writes" && harm.differs() &&
                         harm.values[*harm.worse.begin()] < 10 &&
                         !runs[harm.best].summary.risk("lost_writes").empty();
  return harm.is_harm && harm.differs() && !harm.subject.empty() && !is_chance &&
         !harm.is_trifle() && (harm.subject != "slowness" || gap_of(harm) > min_latency_gap);
}

/// A difference is shown if the usual runs lack it, or have much less of it.
bool is_news(const Quantity& each, const Quantities& usual) {
  const auto same = std::ranges::find_if(usual, [&](const Quantity& other) {
    return each.id.ends_with(other.id) && other.differs() && other.best == each.best;
  });
  if (same == usual.end()) return true;
  return each.id == "capacity" ? each.spread() > 1.5 * same->spread()
                               : gap_of(each) > 5 * gap_of(*same);
}

Quantities all_quantities(const ComparedRuns& runs) {
  Quantities all = quantities_of_harms(runs);
  const Quantities more = further_quantities(runs, {}, all);
  all.insert(all.end(), more.begin(), more.end());
  return all;
}

/// Returns the quantities that tell the runs apart, the best first. Latency and capacity count only
/// where the condition is no fault.
Quantities differences_in(const ComparedRuns& runs, const Quantities& usual, bool of_anomaly) {
  Quantities found;
  const Quantities all = all_quantities(runs);
  // A run that is slower in one region and faster in another only has its leaders elsewhere.
  const auto is_slower_overall = [&](const Quantity& of) {
    const auto mean = [&](std::size_t run) {
      return runs[run].summary.workloads[of.metric.of].all().latency.mean;
    };
    return mean(*of.worse.begin()) > 1.15 * mean(of.best);
  };
  for (const Quantity& each : all) {
    const bool is_speed =
        runs[0].summary.faults.empty() && each.always_shown && each.differs() &&
        (each.id == "capacity" || (each.subject == "latency" && each.spread() > 1.5 &&
                                   gap_of(each) > min_latency_gap && is_slower_overall(each)));
    if (of_anomaly
            ? is_anomaly(each.id)
            : (is_telling(each, runs) || is_speed || (each.id == "moved" && each.differs())) &&
                  is_news(each, usual))
      found.push_back(each);
  }
  // A broker and its consumers count the same lost records.
  found.erase(std::ranges::unique(found, are_alike).begin(), found.end());
  cold_sort(found, std::greater{},
            [](const Quantity& each) { return each.is_harm ? INFINITY : each.spread(); });
  return found;
}

}  // namespace

Page page_of_study(const Names& designs, const std::vector<StudiedCondition>& conditions,
                   const RowChoice& choice) {
  Page page;
  Table table{"study", "", designs};
  if (std::ranges::any_of(designs, [](const std::string& each) {
        return each.find_first_of(":+") != std::string::npos;
      }))
    table.columns = short_names(collect(designs, [](const auto& each) {
      return ComparedRun{each, {}};
    }));
  Table details{"comparison", "", table.columns};
  std::vector<PageSetup> setups;
  for (const StudiedCondition& each : conditions) setups.append_range(each.setups);
  page.setup.phrases = shared_phrases(setups);
  const Names metrics = choice.y.empty() ? usual_metrics(conditions) : choice.y;
  const bool is_comparison = conditions.size() == 1 && !choice.is_made();
  Names texts;
  Names not_run;
  std::set<std::string> told;
  for (const StudiedCondition& condition : conditions) {
    for (const auto& [design, why] : condition.missing)
      not_run.push_back(
          fmt::format("{} was not run under \"{}\": {}.", design, condition.name, why));
    if (condition.runs.empty()) continue;
    const Comparison answer = compare_runs(condition.runs, condition.setups);
    std::vector<Row> rows =
        is_comparison ? answer.table : chosen_rows(condition.runs, metrics, choice);
    if (table.rows.empty()) {
      page.remarks = answer.conditions;
      if (!is_comparison && choice.y.empty())
        rows.append_range(rows_of_metric(condition.runs, "cost.monthly", {}));
    }
    add_group(table, rows, designs, condition);
    if (!is_comparison) add_group(details, answer.table, designs, condition);
    texts.push_back(condition_text(condition, page.setup.phrases));
    for (Finding each : findings_of_condition(condition, told)) {
      each.is_detail |= !any_run(condition.runs, has_faults) && each.chart == "staleness";
      page.findings.push_back(each);
    }
  }
  std::erase(texts, "");
  page.remarks.insert_range(page.remarks.begin(), texts);
  page.remarks.insert_range(page.remarks.begin(), not_run);
  page.tables = {table};
  if (!is_comparison) page.details = {details};
  add_objectives(page, designs, conditions);
  for (Table& each : page.tables) {
    if ((!is_comparison || each.id == "objectives") &&
        std::ranges::any_of(setups, [](const auto& setup) { return !setup.faults.empty(); }))
      each.notes.emplace_back(
          "Shares and latencies are those of the worst phase, and counts those of the whole run.");
    const auto has_mark = [](const Row& row) {
      return std::ranges::any_of(row.cells, &Cell::understated);
    };
    if (std::ranges::any_of(each.rows, has_mark))
      each.notes.push_back(wording::sentence(failures_note));
  }
  return page;
}

bool differ_in_harm(const ComparedRuns& runs) {
  return std::ranges::any_of(quantities_of_harms(runs),
                             [&](const Quantity& each) { return is_telling(each, runs); });
}

bool shows_anomaly(const ComparedRuns& runs) {
  return std::ranges::any_of(quantities_of_harms(runs), is_anomaly, &Quantity::id);
}

std::vector<std::pair<const StudiedCondition*, Quantities>> largest_differences(
    const ComparedRuns& usual, const std::vector<StudiedCondition>& tried, bool of_anomaly) {
  constexpr std::size_t max_conditions = 3;
  const Quantities known = all_quantities(usual);
  std::vector<std::pair<const StudiedCondition*, Quantities>> found;
  for (const StudiedCondition& each : tried) {
    Quantities own = differences_in(each.runs, known, of_anomaly);
    for (const auto& earlier : found) {
      for (const Quantity& told : earlier.second)
        std::erase_if(own, [&](const Quantity& other) { return are_alike(told, other); });
    }
    own.resize(std::min<std::size_t>(own.size(), 2));
    if (!own.empty()) found.emplace_back(&each, std::move(own));
  }
  // Lost data comes first, and speed last. The sort keeps the order of the rest.
  cold_sort(found, {}, [](const auto& each) {
    return std::pair(each.second[0].subject != "losses", !each.second[0].is_harm);
  });
  found.resize(std::min(found.size(), max_conditions));
  return found;
}

Table differences_table(const ComparedRuns& usual, const std::vector<StudiedCondition>& tried,
                        bool of_anomaly) {
  const auto found = largest_differences(usual, tried, of_anomaly);
  const Names names = collect(tried, &StudiedCondition::name);
  Table table{"differences", of_anomaly ? "the anomaly shows under" : "they differ under",
              usual.size() > 1 ? short_names(usual) : Names{""}};
  for (const auto& [condition, quantities] : found) {
    table.rows.push_back({condition->options});
    for (const Quantity& each : quantities) table.rows.push_back(each.row());
  }
  if (found.empty() && !names.empty())
    table.notes = {fmt::format(
        "{} under {}.", of_anomaly ? "The anomaly did not show" : "They differed in nothing more",
        wording::listed(names, names.size()))};
  return table;
}

}  // namespace faultline::findings
