#include "tools/faultline/commands/study_cells.hpp"

#include <algorithm>

#include <fmt/ranges.h>

#include "sim/experiment/refuse.hpp"
#include "sim/findings/comparison/study_rows.hpp"
#include "sim/run/result/caveats.hpp"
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
                     const Scenario& scenario, const Json& result) {
  const MetricRef metric =
      find_metric(scenario, expectation.metric, expectation.of, expectation.phase).at(0);
  const bool of_service = !result["workloads"].contains(metric.of);
  const bool names_workload = !of_service && scenario.workloads.size() > 1;
  objective.title =
      findings::title_of(findings::split_path(metric.metric), names_workload ? metric.of : "",
                         of_service ? metric.of : "");
  // The path is a count, and the title of a study's usual row is that of the share.
  if (metric.metric == "stale_reads") objective.title.insert(0, "number of ");
  if (metric.phase != "all") objective.title += ", " + metric.phase;
  objective.unit = name_of(metric.unit);
  objective.below = expectation.below.value_or(NAN);
  objective.above = expectation.above.value_or(NAN);
  summary::Names bounds;
  if (expectation.above)
    bounds.push_back("over " + wording::quantity(objective.above, objective.unit));
  if (expectation.below)
    bounds.push_back("under " + wording::quantity(objective.below, objective.unit));
  objective.bound = fmt::format("{}", fmt::join(bounds, ", "));
  const Json::json_pointer place(metric.pointer);
  if (!result.contains(place)) return;
  objective.understated = !of_service && percentile_hides_failures(result, metric.pointer);
  const auto value = summary::read_record<summary::Measured>(result[place]);
  std::tie(objective.value, objective.low, objective.high) =
      std::tuple(value.value, value.low, value.high);
}

}  // namespace

std::vector<findings::Objective> objectives_of(const Scenario& scenario, const Json& result) {
  std::vector<findings::Objective> all;
  for (const Expectation& expectation : scenario.expectations) {
    const Json& entry = result["expectations"][all.size()];
    findings::Objective& objective = all.emplace_back();
    objective.met = entry["met"].is_boolean() ? (entry["met"] == true ? 1 : 0)
                                              : number_at(entry, {"met", "value"});
    objective.why = string_at(entry, {"why"});
    expectation.check.empty() ? describe_metric(objective, expectation, scenario, result)
                              : describe_check(objective, expectation, entry);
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
