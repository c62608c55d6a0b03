// Which design of a study meets how many objectives.
#include <algorithm>

#include <fmt/ranges.h>

#include "sim/core/cold_sort.hpp"
#include "sim/core/lists.hpp"
#include "sim/findings/comparison/study_rows.hpp"

namespace faultline::findings {
namespace {

struct MissedObjectives {
  std::string design;
  Names objectives;  ///< Each is a title with the conditions under which it was missed.
  FAULTLINE_FINDING("missed_objectives", design, objectives)
  Finding text() const {
    return {fmt::format("{} misses {}.", design, wording::listed(objectives)), Tone::bad};
  }
};

struct Score {
  std::string design;
  std::size_t met = 0, unclear = 0, all = 0;
  std::vector<std::pair<std::string, Names>> missed{};  ///< It has the conditions of each title.

  void add(const Objective& objective, const std::string& condition) {
    ++all;
    unclear += objective.is_unclear() ? 1U : 0U;
    if (objective.is_unclear()) return;
    met += objective.is_met() ? 1U : 0U;
    if (objective.is_met()) return;
    auto same =
        std::ranges::find(missed, objective.title, [](const auto& each) { return each.first; });
    if (same == missed.end()) same = missed.insert(same, {objective.title, {}});
    add_once(same->second, condition);
  }
  std::size_t misses() const { return all - met - unclear; }
  std::string count() const {
    return unclear == 0 ? fmt::format("{}", met) : fmt::format("{} to {}", met, met + unclear);
  }
};

std::string verdict_of(const std::vector<Score>& scores) {
  const Score& best = scores[0];
  Names clauses{fmt::format("{} meets {} of {}", best.design, best.count(),
                            wording::counted(static_cast<double>(best.all), "objective"))};
  Names rivals{best.design};
  for (const Score& each : std::span(scores).subspan(1)) {
    clauses.push_back(fmt::format("{} {}{}", each.design, each.count(),
                                  each.all == best.all ? "" : fmt::format(" of {}", each.all)));
    if (each.unclear + best.unclear > 0 && each.misses() <= best.misses() + best.unclear)
      rivals.push_back(each.design);
  }
  if (clauses.size() > 1) clauses.back().insert(0, "and ");
  return fmt::format("{}.{}", fmt::join(clauses, ", "),
                     rivals.size() > 1 ? " The trials show no winner among " +
                                             wording::listed(rivals, rivals.size()) + "."
                                       : "");
}

}  // namespace

Cell objective_cell(const Objective& objective) {
  const Measured value(objective.value, objective.low, objective.high);
  Cell cell = objective.low < objective.high ? interval_cell(value, objective.unit)
                                             : range_cell(objective.value, objective.unit);
  if (!objective.verdict.empty() || cell.text.empty())
    cell.text = objective.verdict.empty() ? "no value" : objective.verdict;
  if (objective.understated) mark_understated(cell);
  if (objective.is_unclear()) {
    cell.text += " ?";
  } else if (!objective.is_met()) {
    cell.text += " ✗";
    cell.tone = Tone::bad;
  }
  return cell;
}

void add_objectives(Page& page, const Names& designs,
                    const std::vector<StudiedCondition>& conditions) {
  Table table{"objectives", "", page.tables.front().columns};
  table.columns.insert(table.columns.begin(), "objective");
  auto scores = collect(designs, [](const std::string& each) { return Score{each}; });
  for (const StudiedCondition& condition : conditions) {
    std::vector<std::pair<std::string, std::string>> all;
    for (const std::string& design : designs) {
      for (const Objective& each : condition.objectives(design)) add_once(all, each.name());
    }
    if (!all.empty()) table.rows.push_back({condition.name});
    for (const auto& name : all) {
      Row& row = table.rows.emplace_back(Row{name.first, {{name.second}}});
      for (Score& score : scores) {
        const std::vector<Objective>& own = condition.objectives(score.design);
        const auto found = std::ranges::find(own, name, &Objective::name);
        if (found == own.end()) {
          row.cells.push_back({condition.missing.contains(score.design) ? "not run" : ""});
          continue;
        }
        score.add(*found, condition.name);
        row.cells.push_back(objective_cell(*found));
        if (!found->why.empty())
          table.notes.push_back(fmt::format("{} of {} under \"{}\": {}.", name.first, score.design,
                                            condition.name, found->why));
      }
    }
  }
  if (table.rows.empty()) return;
  if (std::ranges::any_of(scores, &Score::unclear))
    table.notes.emplace_back(
        "? marks a bound within the confidence interval, or one that only some trials met.");
  cold_sort(scores, {}, [](const Score& each) {
    return std::tuple(each.misses(), each.unclear, -static_cast<double>(each.met));
  });
  page.title = verdict_of(scores);
  Findings misses;
  for (const Score& score : scores) {
    const Names titles = collect(score.missed, [](const auto& each) {
      return fmt::format("{} ({})", each.first, fmt::join(each.second, ", "));
    });
    if (!titles.empty()) misses.push_back(finding(MissedObjectives{score.design, titles}));
  }
  for (Finding& each : page.findings) each.is_detail = true;
  page.findings.insert_range(page.findings.begin(), misses);
  page.tables.insert(page.tables.begin(), std::move(table));
}

}  // namespace faultline::findings
