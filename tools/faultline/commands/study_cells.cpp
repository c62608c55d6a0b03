#include "tools/faultline/commands/study_cells.hpp"

#include <algorithm>
#include <ranges>

#include <fmt/ranges.h>

#include "sim/experiment/refuse.hpp"
#include "sim/findings/comparison/study_rows.hpp"
#include "sim/run/result/caveats.hpp"
#include "sim/run/result/expectations.hpp"
#include "sim/scenario/schema/metric_names.hpp"
#include "sim/scenario/schema/metric_ref.hpp"
#include "sim/summary/look_up.hpp"
#include "sim/summary/read.hpp"

namespace faultline {
namespace {

struct StoredCell {
  std::string design, condition;
  findings::PageSetup page_setup;
  std::vector<findings::Objective> objectives;
  FAULTLINE_FIELDS(design, condition, page_setup, objectives)
};

struct StoredStudy {
  summary::Names designs, conditions;
  std::vector<StoredCell> cells;
  summary::Keyed<summary::Keyed<std::string>> not_run;
  findings::RowChoice rows;
  FAULTLINE_FIELDS(designs, conditions, cells, not_run, rows)
};

std::string check_word(const std::string& verdict) {
  if (verdict.starts_with("valid")) return verdict == "valid" ? "holds" : "holds in a sample";
  return verdict == "invalid" ? "violated" : "unknown";
}

void describe_check(findings::Objective& objective, const Expectation& expectation,
                    const Json& entry) {
  objective.title = wording::in_words(expectation.check) + " of " + expectation.of;
  objective.bound = check_word(expectation.verdict);
  if (const auto& versions = expectation.staleness.versions)
    objective.bound += ", " + wording::counted(*versions, "version");
  if (const auto& within = expectation.staleness.within)
    objective.bound += ", within " + wording::duration(seconds(*within));
  objective.verdict = entry.contains("value") ? check_word(entry["value"])
                      : objective.is_met()    ? check_word(expectation.verdict)
                                              : "met in " + wording::whole_percent(objective.met);
}

void describe_metric(findings::Objective& objective, const Expectation& expectation,
                     const std::string& whole, const Scenario& scenario, const Json& result,
                     const summary::Summary& run) {
  const auto service = std::ranges::find(scenario.services, expectation.of, &ServiceSettings::name);
  const bool of_service = !run.workloads.contains(expectation.of);
  const bool names_workload = !of_service && std::ranges::any_of(run.workloads, [&](auto& each) {
    return findings::regional_name(run, each.name).whole != whole && each.name != whole;
  });
  objective.title = findings::title_of(findings::split_path(expectation.metric),
                                       names_workload ? whole : "", of_service ? whole : "");
  // The path is a count, and the title of a study's usual row is that of the share.
  if (expectation.metric == "stale_reads") objective.title.insert(0, "number of ");
  const bool is_worst = expectation.phase == worst_phase_name;
  const Unit unit = unit_of_metric(expectation.metric, of_service ? &*service : nullptr);
  if (expectation.phase != "all" && !is_worst) objective.title += ", " + expectation.phase;
  if (expectation.phase == "all" && run.phases.size() > 1 &&
      is_diluted_over_time(expectation.metric, unit))
    objective.title += ", whole run";
  objective.unit = name_of(unit);
  objective.below = expectation.below.value_or(NAN);
  objective.above = expectation.above.value_or(NAN);
  summary::Names bounds;
  if (expectation.above)
    bounds.push_back("over " + wording::quantity(objective.above, objective.unit));
  if (expectation.below)
    bounds.push_back("under " + wording::quantity(objective.below, objective.unit));
  objective.bound = fmt::format("{}", fmt::join(bounds, ", "));
  const std::string pointer =
      pointer_to(expectation.of, judged_phase(expectation, result), expectation.metric, of_service);
  const Json::json_pointer place(pointer);
  if (!result.contains(place)) return;
  objective.understated = !of_service && percentile_hides_failures(result, pointer);
  const auto value = summary::read_record<summary::Measured>(result[place]);
  std::tie(objective.value, objective.low, objective.high) =
      std::tuple(value.value, value.low, value.high);
}

/// Joins the objectives of two regional instances. Counts of what must never happen are added up.
void join_regions(findings::Objective& all, const findings::Objective& next, bool is_total) {
  const auto harm = [](const findings::Objective& each) {
    return std::pair(-each.met.value, each.below.known() ? each.value.value : -each.value.value);
  };
  const findings::Objective earlier = all;
  if (harm(next) > harm(earlier)) all = next;
  if (!is_total) return;
  all.value = earlier.value + next.value;
  all.low = earlier.low + next.low;
  all.high = earlier.high + next.high;
}

}  // namespace

std::vector<findings::Objective> objectives_of(const Scenario& scenario, const Json& result,
                                               const summary::Summary& run) {
  std::vector<findings::Objective> all;
  for (const auto& [position, expectation] :
       std::views::zip(std::views::iota(0U), scenario.expectations)) {
    const Json& entry = result["expectations"][position];
    findings::Objective objective;
    objective.met = entry["met"].is_boolean() ? (entry["met"] == true ? 1 : 0)
                                              : number_at(entry, {"met", "value"});
    objective.why = string_at(entry, {"why"});
    // An expectation that per_region has repeated for each region is still one objective.
    const std::string whole = findings::regional_name(run, expectation.of).whole;
    const bool is_repeated = std::ranges::any_of(scenario.expectations, [&](const auto& each) {
      return each.of != expectation.of && findings::regional_name(run, each.of).whole == whole &&
             std::tie(each.metric, each.phase, each.below, each.above) ==
                 std::tie(expectation.metric, expectation.phase, expectation.below,
                          expectation.above) &&
             each.check.empty();
    });
    const bool is_placed = is_repeated || expectation.metric.starts_with("regions.");
    expectation.check.empty()
        ? describe_metric(objective, expectation, is_placed ? whole : expectation.of, scenario,
                          result, run)
        : describe_check(objective, expectation, entry);
    const bool is_total =
        expectation.below <= 1 && !expectation.above &&
        run.services[expectation.of].metrics[expectation.metric].type == "counter";
    if (is_repeated && !is_total) objective.title += " in the worst region";
    const auto same = std::ranges::find(all, objective.name(), &findings::Objective::name);
    if (is_repeated && same != all.end())
      join_regions(*same, objective, is_total);
    else
      all.push_back(objective);
  }
  return all;
}

std::vector<findings::StudiedCondition> stored_conditions(const Json& study,
                                                          const std::string& file) {
  StoredStudy stored;
  try {
    stored = summary::read_record<StoredStudy>(study);
  } catch (const summary::Damaged& damage) {
    refuse(file, fmt::format("is damaged at {} (run the study again)", damage.pointer));
  }
  std::vector<findings::StudiedCondition> conditions;
  for (const std::string& name : stored.conditions) {
    findings::StudiedCondition& condition = conditions.emplace_back(name);
    for (const std::string& design : stored.designs) {
      const auto cell = std::ranges::find_if(stored.cells, [&](const StoredCell& each) {
        return each.condition == name && each.design == design;
      });
      if (cell == stored.cells.end()) {
        condition.missing[design] = stored.not_run(name)(design);
        continue;
      }
      const Json& entry = study["cells"][static_cast<std::size_t>(cell - stored.cells.begin())];
      if (!entry.contains("result"))
        refuse(file, "has no results to take rows from (run the study again)");
      condition.runs.push_back({design, summary::read_summary(entry["result"], file)});
      condition.setups.push_back(cell->page_setup);
      condition.objectives[design] = cell->objectives;
    }
  }
  if (std::ranges::all_of(conditions, [](const auto& each) { return each.runs.empty(); }) ||
      !member_at(study, {"unmet"}).is_array())
    refuse(file, "is damaged (run the study again)");
  return conditions;
}

}  // namespace faultline
