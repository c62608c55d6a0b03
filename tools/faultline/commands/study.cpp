#include "tools/faultline/commands/study.hpp"

#include <deque>

#include <fmt/ranges.h>

#include "sim/core/lists.hpp"
#include "sim/core/plain_text.hpp"
#include "sim/experiment/jobs/batch.hpp"
#include "sim/experiment/jobs/folders.hpp"
#include "sim/experiment/jobs/interrupt.hpp"
#include "sim/experiment/jobs/watchdog.hpp"
#include "sim/experiment/refuse.hpp"
#include "sim/experiment/trials/pilots.hpp"
#include "sim/findings/comparison/products.hpp"
#include "sim/findings/page_parts.hpp"
#include "sim/run/result/result.hpp"
#include "sim/scenario/schema/metric_ref.hpp"
#include "sim/summary/look_up.hpp"
#include "sim/summary/read.hpp"

#include "tools/faultline/chains/parts.hpp"
#include "tools/faultline/commands/answer_file.hpp"
#include "tools/faultline/commands/compare.hpp"
#include "tools/faultline/commands/study_cells.hpp"
#include "tools/faultline/commands/study_output.hpp"
#include "tools/faultline/commands/trials.hpp"
#include "tools/faultline/screens/summary.hpp"
#include "tools/faultline/terminal/console.hpp"
#include "tools/faultline/what_if/line.hpp"
#include "tools/faultline/what_if/study.hpp"

namespace faultline {
namespace {

using StudyCells = std::vector<std::vector<what_if::Cell>>;

/// Runs the cells of a study, and keeps those that are done if it is interrupted.
class StudyRunner {
 public:
  StudyRunner(const RunOptions& options, const what_if::Study& study, StudyCells cells)
      : options_(options), study_(study), cells_(std::move(cells)) {
    for (std::size_t row = 0; row < cells_.size(); ++row) {
      conditions.push_back({.name = study.conditions[row].name,
                            .options = what_if::options_text(study.conditions[row].edits)});
      for (std::size_t column = 0; column < cells_[row].size(); ++column) {
        what_if::Cell& cell = cells_[row][column];
        conditions[row].missing[study.designs[column].name] =
            cell.problems.empty() ? "the study was interrupted" : what_if::why_unfit(cell);
        if (!cell.scenario) continue;
        places_.emplace_back(row, column);
        scenarios.push_back(std::move(*cell.scenario));
        scenarios.back().name =
            fmt::format("{} under \"{}\"", study.designs[column].name, conditions[row].name);
      }
    }
  }

  void run(const std::string& label) {
    status = find_warmups(scenarios, collect(scenarios, &Scenario::name), options_.jobs, true,
                          console());
    if (status != exit_ok) return;
    options_.repeats() ? repeat() : run_once(label);
  }

  std::vector<Scenario> scenarios;
  std::vector<findings::StudiedCondition> conditions;
  Json cells = Json::array();  ///< They are the "cells" of study.json.
  Json unmet = Json::array();
  int status = exit_ok;

 private:
  void run_once(const std::string& label) {
    const auto simulate = [&](std::size_t i) {
      WatchedRun watched(scenarios[i]);
      Json result = analyse(watched.simulate(), nullptr, !scenarios[i].expectations.empty()).result;
      result["engine"].erase("wall_seconds");
      return result;
    };
    const auto all = run_batch(scenarios.size(), static_cast<std::size_t>(options_.jobs), label,
                               simulate, console());
    std::vector<Json> results;
    for (std::size_t i = 0; i < all.size(); ++i) {
      const auto [row, column] = places_[i];
      status = std::max(status, all[i].end.status);
      if (all[i].end.status == exit_ok)
        add(i, results.emplace_back(all[i].value));
      else if (all[i].end.status != exit_interrupted)
        conditions[row].missing[study_.designs[column].name] = "its run " + words_of(all[i].end);
    }
    unmet = unmet_in(results);
  }

  /// The trials of one condition are paired, as those of a comparison are.
  void repeat() {
    std::vector<Json> summaries;
    for (std::size_t from = 0, to = 0; from < places_.size() && !interrupted(); from = to) {
      std::deque<ScratchFolder> scratch;
      std::vector<const Scenario*> all;
      std::vector<TrialFolders> folders;
      for (; to < places_.size() && places_[to].first == places_[from].first; ++to) {
        all.push_back(&scenarios[to]);
        folders.push_back({scratch.emplace_back().path(), ""});
      }
      const auto [sets, ended] = run_trials_of(all, trial_options(options_), folders, console());
      status = std::max(status, ended);
      for (std::size_t i = 0; i < sets.size(); ++i) {
        add(from + i, sets[i].summary);
        summaries.push_back(sets[i].summary);
      }
    }
    unmet = unmet_in(summaries);
  }

  void add(std::size_t i, const Json& result) {
    const auto [row, column] = places_[i];
    const std::string& design = study_.designs[column].name;
    findings::StudiedCondition& condition = conditions[row];
    condition.missing.erase(design);
    condition.setups.push_back(cells_[row][column].setup);
    condition.runs.push_back({design, summary::read_summary(result)});
    condition.objectives[design] =
        objectives_of(scenarios[i], result, condition.runs.back().summary);
    cells.push_back({{"design", design},
                     {"condition", condition.name},
                     {"command", cells_[row][column].command()},
                     {"setup", condition.setups.back().phrases},
                     {"timeline", summary::json_of(findings::timeline_of(
                                      condition.runs.back().summary, design))},
                     {"trends", member_at(result, {"trends"})},
                     {"page_setup", summary::json_of(condition.setups.back())},
                     {"objectives", summary::json_of(condition.objectives[design])},
                     {"result", result}});
  }

  const RunOptions& options_;
  const what_if::Study& study_;
  StudyCells cells_;
  std::vector<std::pair<std::size_t, std::size_t>>
      places_;  ///< Each scenario has a row and a column.
};

/// The typed faults and the length that was chosen for them give way to each condition's own.
what_if::Edits without_faults(what_if::Edits edits) {
  std::erase_if(edits, [](const std::string& each) {
    return each.starts_with("duration=") || each.starts_with("/faults") ||
           what_if::is_incident(each);
  });
  return edits;
}

/// A condition that provokes an anomaly may replace a setting in the name of a design.
std::string without_settings(const std::string& word, const what_if::Edits& edits) {
  if (what_if::names_file(word)) return word;
  std::string rest = word;
  for (const std::string& edit : edits) {
    const std::string name = edit.substr(0, edit.find('=') + 1);
    const std::size_t at = std::min(rest.find(":" + name), rest.find("," + name));
    if (at == std::string::npos) continue;
    const std::size_t end = std::min(rest.find_first_of(",+", at + 1), rest.size());
    rest.erase(at + (rest[end] == ',' ? 1 : 0), end - at);
  }
  return rest;
}

/// The reruns have a light load, so their cost is that of the nodes and of the time.
bool is_large(const summary::Summary& run) {
  constexpr double max_nodes = 60;
  constexpr double max_seconds = 600;
  return run.nodes() > max_nodes || run.duration > max_seconds ||
         std::ranges::any_of(run.services,
                             [](const summary::Service& each) { return each.copies > 40; }) ||
         std::ranges::any_of(run.workloads,
                             [](const summary::Workload& each) { return each.closed_loop; });
}

/// Returns the conditions for a model or a setting that the designs name, or else the usual ones.
const Json& conditions_for(const std::vector<std::string>& words) {
  const Json& all = what_if::catalogue()["conditions"];
  std::vector<std::string> named;
  for (const std::string& word : words) {
    named.push_back(what_if::subject_of(word));
    for (const what_if::Edit& each : what_if::parse_line(word, {}, words).edits)
      named.push_back(each.name.substr(each.name.rfind('.') + 1));
  }
  for (const Json& each : all["special"]) {
    const std::vector<std::string> subjects = each["of"];
    if (std::ranges::find_first_of(named, subjects) != named.end()) return each["conditions"];
  }
  return all["usual"];
}

bool may_rerun(const RunOptions& options) {
  return !options.no_reruns && !options.repeats() && !interrupted();
}

std::optional<std::string> pattern_of(const RunOptions& options) {
  for (const std::string& each : options.overrides) {
    if (each.starts_with("pattern=")) return each.substr(8, each.find(':') - 8);
  }
  return std::nullopt;
}

/// Runs the designs under each of the catalogue's `entries` that fits them all.
std::vector<findings::StudiedCondition> try_conditions(
    const RunOptions& options, const std::vector<summary::ComparedRun>& runs, const Json& entries,
    bool of_anomaly) {
  what_if::Study study{{}, {}, without_faults(options.overrides), options.seed};
  for (std::size_t i = 0; i < runs.size(); ++i)
    study.designs.push_back({fmt::format("{}", i), {}, options.scenarios[i]});
  const auto is_typed = [&](const std::string& edit) {
    return std::ranges::any_of(options.overrides, [&](const std::string& each) {
      const std::string name = edit.substr(0, edit.find('=') + 1);
      return each == edit ||
             (is_one_of(name, {"regions=", "pattern=", "change="}) && each.starts_with(name));
    });
  };
  const auto is_spared = [&](const Json& entry) {
    if (entry.contains("shows_capacity")) return findings::are_different_products(runs);
    return findings::any_run(runs, [&](const summary::Summary& run) {
      return std::ranges::any_of(run.services, [&](const summary::Service& each) {
        return std::ranges::contains(member_at(entry, {"not_for"}), Json(each.preset.value_or("")));
      });
    });
  };
  // A transaction takes twice as long to simulate and to check.
  const char* const usual_load =
      runs[0].summary.workloads.front().all().kinds.contains("transaction") ? "50/s" : "100/s";
  StudyCells cells;
  summary::Names whens;
  for (const Json& entry : entries) {
    what_if::Edits edits = entry["edits"];
    if (is_typed(edits[0]) || is_spared(entry) ||
        (entry.contains("needs") && !runs[0].summary.services.contains(entry["needs"])))
      continue;
    // A pattern of transactions brings its own light load.
    if (!pattern_of(options) || of_anomaly)
      edits.push_back("load=" + entry.value("load", usual_load));
    const what_if::Variant condition{edits[0], edits};
    for (std::size_t i = 0; of_anomaly && i < runs.size(); ++i)
      study.designs[i].word = without_settings(options.scenarios[i], edits);
    auto own = what_if::cells_of(study, condition);
    if (std::ranges::any_of(own, [](const what_if::Cell& each) { return !each.scenario; }))
      continue;
    study.conditions.push_back(condition);
    cells.push_back(std::move(own));
    whens.push_back(entry.value("when", "With " + edits[0]));
  }
  StudyRunner runner(options, study, std::move(cells));
  for (Scenario& each : runner.scenarios) each.expectations.clear();
  runner.run("other conditions");
  for (std::size_t i = 0; i < whens.size(); ++i) runner.conditions[i].when = whens[i];
  std::erase_if(runner.conditions,
                [](const findings::StudiedCondition& each) { return !each.missing.empty(); });
  return std::move(runner.conditions);
}

}  // namespace

bool asks_for_study(const RunOptions& options) {
  return !options.under.empty() || !options.y.empty() || !options.by.empty() ||
         writes_table(options) || is_stored_study(options) ||
         std::ranges::any_of(options.scenarios, what_if::holds_study);
}

void warn_of_unused_study(const std::vector<std::string>& words) {
  if (std::ranges::any_of(words, what_if::holds_study))
    console().warn(
        "this runs the scenario without its designs and conditions (use faultline compare)");
}

void check_metrics(const summary::Names& metrics, const std::vector<Scenario>& scenarios) {
  for (const std::string& each : metrics) {
    const auto has_it = [&](const Scenario& scenario) {
      const auto found = find_metric(metric_owners(scenario), each);
      return !found.empty() && (scenario.pricing || !found[0].metric.starts_with("cost."));
    };
    try {
      if (std::ranges::none_of(scenarios, has_it)) parse_metric(each, scenarios.front());
    } catch (const BadValue& error) {
      refuse(fmt::format("the row \"{}\"", each), error.what());
    }
  }
}

void choose_cell(RunOptions& options) {
  if (options.scenarios.size() != 1 || !what_if::holds_study(options.scenarios[0]))
    refuse(options.design.empty() ? "--condition" : "--design",
           "needs one file that has designs or conditions");
  const what_if::Cell cell =
      what_if::cell_named(what_if::study_of(options.scenarios, options.overrides, {}, options.seed),
                          options.design, options.condition);
  options.scenarios = {cell.word};
  options.overrides = cell.edits;
}

int study_command(const RunOptions& options) {
  if (is_stored_study(options)) return reopen_study(options);
  const what_if::Study study =
      what_if::study_of(options.scenarios, options.overrides, options.under, options.seed);
  const findings::RowChoice rows = rows_of(options, study.rows);
  StudyRunner runner(options, study, what_if::checked_cells(study, /*has_commands=*/true));
  check_metrics(rows.y, runner.scenarios);
  check_junit(options, !std::ranges::all_of(runner.scenarios, [](const Scenario& each) {
                return each.expectations.empty();
              }));
  check_trial_options(options, runner.scenarios);
  check_study_out(options, runner.scenarios);
  warn_of_files(runner.scenarios);
  catch_interrupts();
  runner.run("the study");
  if (runner.cells.empty()) return interrupted() ? exit_interrupted : runner.status;

  Json document = answer_document(runner.scenarios.front(), {}, {});
  document.erase("scenario");
  document.update({{"description", runner.scenarios.front().description},
                   {"seed", runner.scenarios.front().seed}});
  document.update({{"designs", collect(study.designs, &what_if::Variant::name)},
                   {"conditions", collect(study.conditions, &what_if::Variant::name)},
                   {"unmet", runner.unmet}});
  for (const what_if::Variant& each : study.designs) document["edits"][each.name] = each.edits;
  document["cells"] = std::move(runner.cells);
  for (const findings::StudiedCondition& each : runner.conditions) {
    if (!each.missing.empty()) document["not_run"][each.name] = summary::json_of(each.missing);
  }
  return std::max(runner.status,
                  present_study(options, runner.conditions, rows, std::move(document)));
}

std::vector<findings::StudiedCondition> conditions_of_products(
    const RunOptions& options, const std::vector<summary::ComparedRun>& runs) {
  const bool is_open = may_rerun(options) && runs[0].summary.faults.empty() &&
                       !pattern_of(options) &&
                       std::ranges::none_of(runs, is_large, &summary::ComparedRun::summary);
  if (!is_open || !findings::are_different_products(runs)) return {};
  return try_conditions(options, runs, conditions_for(options.scenarios), false);
}

findings::Table usual_differences(const RunOptions& options,
                                  const std::vector<summary::ComparedRun>& runs) {
  const std::optional<std::string> pattern = pattern_of(options);
  const Json& provoking =
      member_at(what_if::catalogue(), {"conditions", "patterns", pattern.value_or("")});
  const bool of_anomaly = !provoking.is_null() && !findings::shows_anomaly(runs);
  // A fault or a change is the question of a comparison, and so are the faults of a file.
  const bool is_answered =
      !runs[0].summary.faults.empty() &&
      (runs.size() > 1 || std::ranges::any_of(options.scenarios, what_if::names_file));
  if (!may_rerun(options) || is_answered ||
      (!of_anomaly && (runs.size() < 2 || (pattern && findings::differ_in_harm(runs)))))
    return {};
  if (std::ranges::any_of(runs, is_large, &summary::ComparedRun::summary))
    return {.id = "differences",
            .notes = {"Other conditions were not tried, since the scenario is large or has a "
                      "closed loop (add them with --under)."}};

  const Json& entries = of_anomaly ? provoking : conditions_for(options.scenarios);
  findings::Table table = findings::differences_table(
      runs, try_conditions(options, runs, entries, of_anomaly), of_anomaly);
  const what_if::Edits shared = without_faults(options.overrides);
  const auto is_load = [](const std::string& each) { return each.starts_with("load="); };
  if (!table.rows.empty() && (shared != options.overrides || std::ranges::any_of(shared, is_load)))
    table.notes.emplace_back("These options replace the typed load, faults and duration.");
  return table;
}

}  // namespace faultline
