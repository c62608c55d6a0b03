#include "sim/findings/comparison/guarantees.hpp"

#include <algorithm>

#include "sim/findings/topics.hpp"

namespace faultline::findings {
namespace {

constexpr const char* loss_risk_title = "can lose acknowledged writes";

using Clauses = summary::Keyed<std::string>;

struct Conditions {
  Names runs{};
  Clauses assumes{}, lost_by{};
  std::string risk{};
  bool is_brief = false;  ///< A comparison of many runs has no room for the settings.
  FAULTLINE_FINDING("conditions", runs, assumes, lost_by, risk)

  Finding text() const {
    const std::string names = wording::listed(runs);
    const std::string how = risk.empty() ? " through " + losing_faults_text(lost_by) : ": " + risk;
    // The conditions of a guarantee include the faults that lose writes.
    const bool tells_loss = assumes.empty() || !risk.empty();
    if (is_brief && !tells_loss) {
      Names clauses;
      for (const auto& [key, clause] : assumes)
        clauses.insert(clauses.begin(), clause.substr(0, clause.find(" (")));
      return {.harm = fmt::format("{}'s guarantee holds if {}.", names, wording::listed(clauses)),
              .chart = "consistency",
              .is_detail = true};
    }
    const Sentences text =
        (tells_loss ? fmt::format("{} {}{}.", names, loss_risk_title, how) : "") +
        guarantee_caveat(assumes, names);
    return {.harm = text, .chart = "consistency", .is_detail = true};
  }
};

Clauses of_all_services(const Summary& run, Clauses Service::*member) {
  Clauses all;
  for (const Service& each : run.services) all.insert((each.*member).begin(), (each.*member).end());
  return all;
}

/// Returns "clock skew or power loss".
std::string fault_names(const Clauses& faults) {
  Clauses names;
  for (const auto& [key, fault] : faults) names[key] = wording::in_words(key);
  return losing_faults_text(names);
}

/// Adds the faults that can still lose writes to the cells and the gain of the risk of lost writes.
void name_losing_faults(Quantity& risk, const ComparedRuns& runs) {
  Clauses of_safe_runs;
  for (std::size_t run = 0; run < runs.size(); ++run) {
    const Clauses own = of_all_services(runs[run].summary, &Service::writes_lost_by);
    risk.cells.push_back(risk.row().cells[run].text);
    if (risk.values[run] != 0 || own.empty()) continue;
    risk.cells.back() = "on " + fault_names(own);
    of_safe_runs.insert(own.begin(), own.end());
  }
  risk.says.none += joined_by("except on", fault_names(of_safe_runs));
}

/// A check has the level 0 if it is guaranteed, 1 if it only passed, and 2 if it is violated.
Quantity check_row(const ComparedRuns& runs, const std::string& name, const std::string& model) {
  const auto level = [name](const Summary& run) -> Measured {
    const summary::Check& check = run.checks[name];
    if (check.guaranteed) return 0;
    return check.violated() ? 2 : (check.passed() ? 1 : Measured::unknown);
  };
  const std::string property = property_checked_by(model);
  Quantity row{wording::in_words(name),
               "checks",
               "",
               {level},
               {"is " + property, "stayed " + property, "was not " + property}};
  row.is_harm = true;
  row.chart = "staleness";
  row.format = [](double value) {
    return value == 0 ? "guaranteed" : (value == 1 ? "not violated" : "violated");
  };
  row.measure(runs);
  // A run whose settings or caches allow stale reads has passed only by chance.
  if (!any_run(runs,
               [&](const Summary& run) {
                 return level(run) < 2 && run.risk("stale_reads").empty() &&
                        !run.total("hit_ratio").known();
               }) ||
      !any_run(runs, [&](const Summary& run) { return level(run) == 2; }))
    return row;
  row.subject = "staleness";
  row.is_risk = true;
  row.cause = [](const Summary& run, const Summary&) {
    const auto has_some = [](const Workload& each) {
      return each.all().numbers("inverted_reads") > 0;
    };
    const auto is_stale = [](const Workload& each) { return each.all().stale_reads > 0; };
    const bool is_only_inverted = std::ranges::any_of(run.workloads, has_some) &&
                                  std::ranges::none_of(run.workloads, is_stale);
    if (is_only_inverted) return run.risk("inverted_reads");
    for (const summary::RunHarm& each : harms_of(run)) {
      if (each.harm == "stale_fraction")
        return "a few reads were stale" +
               joined_by("since",
                         each.cause.service.empty() || run.services[each.cause.service].risks
                             ? run.risk("stale_reads")
                             : each.cause.service + " had cached them");
    }
    return std::string();
  };
  std::erase_if(row.worse, [&](std::size_t run) { return row.values[run] != 2; });
  return row;
}

/// It has no row if all runs with that risk met it.
void add_risk(const ComparedRuns& runs, const std::string& risk, const char* title,
              const char* safe, Quantities& all) {
  const auto met = [risk](const Summary& run) {
    return run.total(risk) > 0 || (risk == "lost_writes" && run.total("lost_records") > 0) ||
           std::ranges::any_of(run.workloads,
                               [&](const Workload& each) { return each.all().numbers(risk) > 0; });
  };
  // A leader that has been replaced without knowing it serves stale reads too.
  const auto why = [risk](const Summary& run) {
    return run.risk(risk == "stale_reads" && run.risk(risk).empty() ? "split_brain" : risk);
  };
  const auto at_risk = [=, is_storeless =
                               runs[0].summary.measured.empty()](const Summary& run) -> Measured {
    if (run.measured.empty() != is_storeless ||
        (!is_storeless && !run.services[run.measured.front().name].risks))
      return {};
    if (met(run) || !why(run).empty()) return 1;
    // A store's settings say nothing about the writes that wait for a consumer.
    const auto consumes = [](const Service& each) { return !each.consumes.empty(); };
    return risk == "stale_reads" && std::ranges::any_of(run.services, consumes) ? Measured()
                                                                                : Measured(0);
  };
  if (!any_run(runs, [&](const Summary& run) {
        return at_risk(run).known() && !run.risk(risk).empty() && !met(run);
      }))
    return;
  const bool is_stale = risk == "stale_reads";
  Quantity& row = all.emplace_back(Quantity{title,
                                            "checks",
                                            "",
                                            {at_risk},
                                            {safe, "", title},
                                            is_stale ? "staleness" : "losses",
                                            is_stale ? "staleness" : "consistency",
                                            true});
  row.is_risk = true;
  row.format = [](double value) { return value > 0 ? "yes" : "no"; };
  row.cause = [why](const Summary& run, const Summary&) { return why(run); };
  row.measure(runs);
  if (risk != "lost_writes") return;
  if (runs[0].summary.faults.empty()) row.says.worse += " in a fault";
  name_losing_faults(row, runs);
}

}  // namespace

bool share_stale_risk(const ComparedRuns& runs) {
  const std::string risk = runs[0].summary.risk("stale_reads");
  return !risk.empty() &&
         !any_run(runs, [&](const Summary& run) { return run.risk("stale_reads") != risk; });
}

Quantities quantities_of_guarantees(const ComparedRuns& runs) {
  std::map<std::string, std::string> models;  // They are by the name of the check.
  for (const ComparedRun& run : runs) {
    for (const summary::Pacelc& store : run.summary.measured) {
      const summary::Check* check = run.summary.strongest_check(store.name);
      if (check != nullptr && run.summary.has_reads_and_writes())
        models.emplace(check->name, check->model());
    }
  }
  Quantities all;
  for (const auto& [name, model] : models) all.push_back(check_row(runs, name, model));
  add_risk(runs, "lost_writes", loss_risk_title, "keeps acknowledged writes", all);
  // Where all replicas may lack a write, it matters how many faults it takes to lose one.
  if (runs[0].summary.loses_nodes() && !any_run(runs, [](const Summary& run) {
        const Service& store = run.services[run.measured.front().name];
        return run.workloads.front().target != store.name || !(store.size > 1) ||
               store.risk("lost_writes").empty();
      })) {
    if (all.size() > models.size()) all.back().always_shown = true;
    if (!any_run(runs, [](const Summary& run) { return run.total("lost_writes") > 0; }))
      add_risk(runs, "unreplicated_writes", "can lose writes in one crash",
               "replicates a write before it answers", all);
  }
  add_risk(runs, "stale_reads", "can serve stale reads", "", all);
  return all;
}

StatedConditions conditions_of(const ComparedRuns& runs, const std::vector<Row>& table,
                               const std::set<std::string>& told) {
  const auto row = std::ranges::find(table, loss_risk_title, &Row::title);
  const auto lost_by = [](const ComparedRun& run) {
    return of_all_services(run.summary, &Service::writes_lost_by);
  };
  const auto risk = [](const ComparedRun& run) { return run.summary.risk("lost_writes"); };
  const auto all_share = [&](const auto& fact) {
    return std::ranges::count(runs, fact(runs[0]), fact) == std::ssize(runs);
  };
  std::vector<Conditions> all;
  for (std::size_t i = 0; i < runs.size(); ++i) {
    Conditions own{.assumes = of_all_services(runs[i].summary, &Service::guarantee_assumes)};
    if (row != table.end() && row->cells[i].value > 0 &&
        !(runs[i].summary.total("lost_writes") > 0) && !told.contains(risk(runs[i])))
      own.risk = risk(runs[i]);
    // A read that misses a lost write is stale, so every row of risks needs these faults.
    const auto calls_it_safe = [&](const Row& each) {
      return each.metric == "checks" && each.cells[i].value == 0;
    };
    // Where the risks are the same, only these faults tell which run is safer.
    if (std::ranges::any_of(table, calls_it_safe) || (all_share(risk) && !all_share(lost_by)))
      own.lost_by = lost_by(runs[i]);
    own.is_brief = runs.size() > 2;
    if (own.assumes.empty() && own.lost_by.empty() && own.risk.empty()) continue;
    auto twin = std::ranges::find_if(all, [&](const Conditions& each) {
      return each.assumes == own.assumes && each.lost_by == own.lost_by && each.risk == own.risk;
    });
    if (twin == all.end()) twin = all.insert(all.end(), own);
    twin->runs.push_back(runs[i].name);
  }
  // A run that the same faults harm is named too, or it would seem to be safe from them.
  for (Conditions& each : all) {
    if (each.lost_by.empty() || !each.assumes.empty() || !each.risk.empty()) continue;
    for (const ComparedRun& run : runs) {
      const auto names_it = [&](const Conditions& other) {
        return std::ranges::contains(other.runs, run.name);
      };
      if (lost_by(run) == each.lost_by && std::ranges::none_of(all, names_it))
        each.runs.push_back(run.name);
    }
  }
  StatedConditions found;
  const bool shows_guarantee = std::ranges::any_of(table, [](const Row& each) {
    return std::ranges::contains(each.cells, "guaranteed", &Cell::text);
  });
  for (const Conditions& each : all) {
    found.findings.push_back(finding(each));
    if (shows_guarantee || !each.lost_by.empty() || !each.risk.empty())
      found.remarks.push_back(found.findings.back().harm.text());
  }
  return found;
}

}  // namespace faultline::findings
