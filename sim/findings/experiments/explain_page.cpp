#include <cmath>

#include <fmt/ranges.h>

#include "sim/findings/clauses.hpp"
#include "sim/findings/experiments/pages.hpp"
#include "sim/findings/explain.hpp"

namespace faultline::findings {
namespace {

using StoredRerun = StoredExplanation::Rerun;

/// Whether the availability of some kind of operation differs, as it is or with a good remedy.
bool kinds_differ(const StoredExplanation& answer) {
  const auto differ = [](const auto& run) {
    return std::ranges::any_of(
        run.by_kind, [&](const auto& each) { return std::abs(each.second - run.value) > 0.05; });
  };
  return differ(*answer.symptom) || std::ranges::any_of(answer.remedies, [&](const auto& each) {
           return each.best && differ(each);
         });
}

/// The remedies follow the first row in their order, which the lab's buttons rely on.
Table rerun_table(const StoredExplanation& answer, Medium medium) {
  constexpr std::size_t max_no_help = 3;
  const bool shows_all = medium == Medium::report;
  const StoredExplanation::Symptom& symptom = *answer.symptom;
  const bool by_kind = kinds_differ(answer);
  Table table{"reruns", fmt::format("{} from {} to {}", symptom.of, instant_text(symptom.from),
                                    instant_text(symptom.to))};
  table.text_columns = {"change", "effect", "price"};
  const auto add = [&](const std::string& title, const StoredRerun& run, Tone tone) {
    const auto cell = [&](Measured value) {
      return Cell{measured_text(value, symptom.unit), value, symptom.unit};
    };
    table.rows.push_back({title});
    table.put(symptom.label.empty() ? symptom.metric : symptom.label, cell(run.value));
    for (const auto& [kind, served] : run.by_kind) {
      if (by_kind) table.put(wording::operations_of_kind(kind), cell(served));
    }
    table.put("change", {run.change + (run.other_harm.empty() ? "" : " (" + run.other_harm + ")")});
    if (!shows_all) return;
    table.put("effect", {.text = run.outcome, .tone = tone});
    if (answer.cost.monthly.known()) {
      const auto signed_text = [](double extra) {
        return (extra <= -0.5 ? "−" : "+") + wording::number(std::round(std::abs(extra)));
      };
      table.put(answer.cost.currency + " a month",
                table.rows.size() == 1 ? quantity_cell(std::round(answer.cost.monthly), "none")
                                       : range_cell(run.cost_change, "none", signed_text));
    }
    if (title != "trigger") table.put("price", {fmt::format("{}", fmt::join(run.harms, "; "))});
  };
  StoredRerun unchanged;
  unchanged.value = symptom.value;
  unchanged.by_kind = symptom.by_kind;
  add("as it is", unchanged, Tone::plain);
  for (const StoredRerun& each : answer.remedies) {
    if (shows_all || each.best) add(fmt::format("remedy {}", table.rows.size()), each, Tone::good);
  }
  std::size_t no_help = 0;
  for (const StoredRerun& each : answer.no_help) {
    // Such a change helped, but not clearly more than a part of it.
    const bool is_spare = each.outcome == "adds nothing";
    if (shows_all || (each.depth == 1 && !is_spare && ++no_help <= max_no_help))
      add(is_spare ? "no clear gain" : "no help", each, is_spare ? Tone::plain : Tone::bad);
  }
  for (const StoredRerun& each : answer.triggers) add("trigger", each, Tone::plain);
  return table;
}

}  // namespace

Page page_of_explanation(const StoredExplanation& answer, Medium medium,
                         const std::string& plugins) {
  const bool shows_all = medium == Medium::report;
  const Names& told = answer.findings;
  Page page{shows_all ? answer.scenario + ": diagnosis and remedies"
                      : fmt::format("{} (seed {})", answer.scenario, answer.seed)};
  // The terminal gives the answer, and then the problem. Its table stands for the other findings.
  const std::size_t best = answer.position_of("best_remedy");
  page.findings = as_findings(
      shows_all || !answer.symptom ? told : Names{told[best < told.size() ? best : 1], told[0]});
  if (answer.runs > 1 && answer.symptom) page.tables.push_back(rerun_table(answer, medium));

  Table remedies{"remedies", "to apply a remedy, add to faultline run" + plugins};
  const bool tells_first_price = answer.position_of("confirmed") < told.size();
  for (const StoredRerun& each : answer.remedies) {
    if (!shows_all && !each.best) continue;
    remedies.commands.push_back(each.arguments);
    if (!shows_all && (remedies.commands.size() > 1 || !tells_first_price))
      remedies.notes.push_back(
          fmt::format("price of {}: {}", remedies.commands.size(),
                      price_text(each.harms, each.cost_change, answer.cost.currency)));
  }
  Table untested{"not_tested", "not tested"};
  for (const StoredRerun& each : answer.not_tried) {
    // Beside a remedy, a change that the scenario's reader refused is not worth showing.
    if (shows_all || remedies.commands.empty() || !(each.starved || each.why.starts_with('/')))
      untested.notes.push_back(each.change + ": " + each.why);
  }
  if (!remedies.commands.empty()) page.tables.push_back(remedies);
  if (!untested.notes.empty()) page.tables.push_back(untested);

  Names clauses = answer.notes;
  clauses.insert(clauses.begin(),
                 wording::counted(answer.runs, "run") +
                     (answer.runs > 1 && !shows_all ? " (--open shows all changes)" : ""));
  page.remarks = {fmt::format("{}.", fmt::join(clauses, "; "))};
  return page;
}

}  // namespace faultline::findings
