#include "tools/faultline/summary.hpp"

#include <algorithm>
#include <iterator>
#include <span>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/run/result/measured_class.hpp"
#include "sim/scenario/reader/metric_names.hpp"

#include "tools/faultline/consistency_summary.hpp"
#include "tools/faultline/load_summary.hpp"
#include "tools/faultline/outage_summary.hpp"
#include "tools/faultline/terminal.hpp"
#include "tools/faultline/trial_summary.hpp"
#include "tools/faultline/warmups.hpp"

namespace faultline {
namespace {

using terminal::Table;
using terminal::tinted;
using terminal::Tone;

std::string shown(const Json& value, std::string (*as)(double)) {
  return value.is_number() ? as(value.get<double>()) : "-";
}

/// "1 election", "2 elections".
std::string counted(const Json& number, const std::string& thing) {
  const auto many = number.get<std::uint64_t>();
  return fmt::format("{} {}{}", many, thing, many == 1 ? "" : "s");
}

constexpr std::string_view more_phases = "... (all are in result.json)";

/// The phases of all runs in the order in which they happened, the whole run last. Faults that come
/// back have them by the dozen, all alike: only the first are shown.
std::vector<std::string> phase_names(std::span<const Json> results) {
  std::vector<std::string> names;
  for (const Json& result : results) {
    for (const Json& phase : result["phases"]) {
      const std::string name = phase["name"];
      if (std::find(names.begin(), names.end(), name) == names.end()) names.push_back(name);
    }
  }
  constexpr std::size_t most = 12;
  if (names.size() > most) {
    names.resize(most);
    names.emplace_back(more_phases);
  }
  if (names.size() != 1) names.emplace_back("all");
  return names;
}

/// A figure that may have an interval, as a person reads it.
struct SureFigure {
  const char* name;
  const char* path;  ///< within a phase
  FigureStyle style;
  std::string (*alone)(double);  ///< without an interval
};
constexpr SureFigure sure_figures[] = {
    {"ok", "/availability", as_percent, terminal::percent},
    {"goodput", "/goodput", as_count, terminal::count},
    {"p50", "/latency/p50", as_milliseconds, terminal::milliseconds},
    {"p99", "/latency/p99", as_milliseconds, terminal::milliseconds},
    {"stale", "/stale_fraction", as_percent, terminal::percent}};

/// "12.3 ms ± 0.4" where this one run tells how sure it is.
std::string sure_cell(const Json& workload, const std::string& phase, const SureFigure& figure) {
  const Json::json_pointer at(figure.path);
  const Json& intervals = workload["intervals"];
  const std::string mark = percentile_mark(workload, phase, std::string("latency.") + figure.name);
  if (intervals.contains(phase) && intervals[phase].contains(at / "value")) {
    return mark + plus_minus(intervals[phase][at], figure.style);
  }
  return mark + shown(workload["phases"][phase][at], figure.alone);
}

/// What the intervals of the table are, and why figures have none. That the stretch before a fault
/// is too short for any is no news.
std::string about_intervals(const Json& of_phase, bool before_a_fault) {
  std::vector<std::pair<std::string, std::vector<std::string>>> without;  // why, which
  bool any = false;
  for (const SureFigure& figure : sure_figures) {
    const Json interval = of_phase.value(Json::json_pointer(figure.path), Json());
    any |= interval.contains("value");
    if (!interval.contains("why")) continue;
    const auto why = interval["why"].get<std::string>();
    auto found = std::find_if(without.begin(), without.end(),
                              [&](const auto& reason) { return reason.first == why; });
    if (found == without.end()) found = without.insert(found, {why, {}});
    found->second.emplace_back(figure.name);
  }
  if (before_a_fault && !any) return {};
  std::string text;
  if (any) {
    text += terminal::paragraph(
        "± is half of a 95 % interval, from stretches of this run; what chance decides once, at "
        "its "
        "beginning, only --trials show");
  }
  for (const auto& [why, names] : without) {
    text += terminal::paragraph(
        fmt::format("no interval for {}: {} (--trials gives one)", fmt::join(names, ", "), why));
  }
  return text;
}

/// Latencies of reads and writes apart, where there are both.
std::string about_kinds(const Json& workload) {
  const Json kinds = workload["phases"]["all"].value("kinds", Json::object());
  if (kinds.size() < 2) return {};
  std::vector<std::string> each;
  for (const auto& [kind, figures] : kinds.items()) {
    const std::string prefix = "kinds." + kind + ".latency.";
    const Json& latency = figures["latency"];
    const auto marked = [&](const char* percentile) {
      return percentile_mark(workload, "all", prefix + percentile) +
             shown(latency[percentile], terminal::milliseconds);
    };
    each.push_back(fmt::format("{} p50 {}, p99 {}", kind, marked("p50"), marked("p99")));
  }
  return fmt::format("  by kind: {}\n", fmt::join(each, "; "));
}

/// What answers to queries by attribute missed, or showed though it was not so any more.
std::string about_queries(const std::string& phase, const Json& kinds) {
  if (!kinds.contains("query") || !kinds["query"]["incomplete_fraction"].is_number()) return {};
  const Json& query = kinds["query"];
  const std::string since = query["missed_rows"] > 0
                                ? fmt::format(" that had been there for up to {}",
                                              shown(query["missed_time"], terminal::milliseconds))
                                : "";
  return fmt::format("  queries, {}: {} missed a row{}, {} showed one that had changed\n", phase,
                     shown(query["incomplete_fraction"], terminal::percent), since,
                     shown(query["outdated_fraction"], terminal::percent));
}

/// Of whoever keeps connections to those whom he asks.
std::vector<std::string> facts_of_connections(const Json& all) {
  if (!all.contains("connections")) return {};
  const Json& connections = all["connections"];
  std::vector<std::string> facts{
      fmt::format("{} used, {} requests on each", counted(connections["used"], "connection"),
                  shown(connections["requests_per_connection"], terminal::count))};
  if (connections["retransmissions"] > 0) {
    facts.push_back(counted(connections["retransmissions"], "packet") + " sent again");
  }
  return facts;
}

void add_workload(std::string& text, const std::string& name, const Json& workload,
                  const std::vector<std::string>& phases) {
  // Nobody takes an answer for a whole one that is not.
  const bool degraded = workload["phases"]["all"]["degraded"] > 0;
  std::vector<std::string> headings{name + " -> " + workload["target"].get<std::string>(),
                                    "operations",
                                    degraded ? "answered" : "ok",
                                    "failed",
                                    "unknown",
                                    "goodput/s",
                                    "p50",
                                    "p99",
                                    "max",
                                    "stale",
                                    "lost updates"};
  if (degraded) headings.emplace_back("degraded");
  Table table(headings);
  for (const std::string& phase : phases) {
    if (phase == more_phases) table.add({"  " + phase}, Tone::dim);
    if (!workload["phases"].contains(phase)) continue;
    const Json& p = workload["phases"][phase];
    std::vector<std::string> cells{"  " + phase,
                                   shown(p["operations"], terminal::count),
                                   sure_cell(workload, phase, sure_figures[0]),
                                   shown(p["failed"], terminal::count),
                                   shown(p["unknown"], terminal::count),
                                   sure_cell(workload, phase, sure_figures[1]),
                                   sure_cell(workload, phase, sure_figures[2]),
                                   sure_cell(workload, phase, sure_figures[3]),
                                   shown(p["latency"]["max"], terminal::milliseconds),
                                   sure_cell(workload, phase, sure_figures[4]),
                                   shown(p["lost_updates"], terminal::count)};
    if (degraded) cells.push_back(shown(p["degraded_fraction"], terminal::percent));
    table.add(std::move(cells));
    if (p["availability"].is_number() && p["availability"] < 0.99) table.tint(2, Tone::bad);
    if (p["stale_reads"] > 0) table.tint(9, Tone::bad);
    if (p["lost_updates"] > 0) table.tint(10, Tone::bad);
  }
  text += table.text() + about_kinds(workload) + about_outages(workload);
  for (const std::string& phase : phases) {
    if (!workload["phases"].contains(phase)) continue;
    text += about_queries(phase, workload["phases"][phase].value("kinds", Json::object()));
  }
  if (const auto facts = facts_of_connections(workload["phases"]["all"]); !facts.empty()) {
    text += fmt::format("  {}\n", fmt::join(facts, "; "));
  }
  for (const auto& [phase, figures] : workload["intervals"].items()) {
    text += about_intervals(figures, phase == "before");
  }
  text += "\n";
}

/// Whoever stands in front of others promises nothing of its own.
bool keeps_data(const Json& service) { return service["claims"].is_object(); }

std::vector<std::string> facts_of_replicas(const Json& all) {
  std::vector<std::string> facts;
  if (all["leader_changes"].is_number()) {
    facts.push_back(fmt::format("{}, {} without a leader",
                                counted(all["leader_changes"], "election"),
                                shown(all["time_without_leader"], terminal::milliseconds)));
  }
  if (all["conflicts"] > 0) facts.push_back(counted(all["conflicts"], "conflict"));
  if (all["detection_first"].is_number()) {
    facts.push_back(fmt::format("crashes noticed after {}, by all after {}",
                                shown(all["detection_first"], terminal::milliseconds),
                                shown(all["detection_last"], terminal::milliseconds)));
  }
  if (all["suspicions"] > 0) {
    facts.push_back(fmt::format(
        "{}, {} of them of nodes that were up; {}", counted(all["suspicions"], "suspicion"),
        all["false_suspicions"].get<std::uint64_t>(), counted(all["false_deaths"], "false death")));
  }
  return facts;
}

/// How a figure of a model is written.
auto style_of(const Json& service, const std::string& figure) {
  const std::string unit = service.value(Json::json_pointer("/metrics") / figure / "unit",
                                         std::string(name_of(unit_of_metric(figure))));
  return unit == name_of(Unit::duration)   ? terminal::milliseconds
         : unit == name_of(Unit::fraction) ? terminal::percent
                                           : terminal::count;
}

/// What its model counts: whatever has happened at all.
std::vector<std::string> facts_of_model(const Json& service, const Json& all) {
  std::vector<std::string> facts;
  for (const Json& figure : service["figures"]) {
    const auto name = figure.get<std::string>();
    const Json& value = all[name];
    if (!(value > 0)) continue;
    facts.push_back(fmt::format("{}: {}", in_words(name), shown(value, style_of(service, name))));
  }
  return facts;
}

/// What was left to repair whenever a fault of one label ended.
struct Healings {
  std::string fault;
  std::size_t times = 0;
  std::uint64_t most_keys = 0;
  double slowest = 0;  ///< seconds until all had converged
  bool for_ever = false;

  void add(const Json& after) {
    ++times;
    most_keys = std::max(most_keys, after["diverged_keys"].get<std::uint64_t>());
    for_ever |= !after["converged_after"].is_number();
    if (!for_ever) slowest = std::max(slowest, after["converged_after"].get<double>());
  }

  std::string line() const {
    const bool once = times == 1;
    const std::string ended =
        fmt::format("when \"{}\" ended{}", fault, once ? "" : fmt::format(", {} times", times));
    if (most_keys == 0) return fmt::format("  no key had diverged {}\n", ended);
    return fmt::format(
        "  {}{} had diverged {}; {}\n", once ? "" : "up to ", counted(most_keys, "key"), ended,
        for_ever ? "some never converged"
                 : fmt::format("all had converged after {}{}", once ? "" : "at most ",
                               terminal::milliseconds(slowest)));
  }
};

std::vector<Healings> healings_of(const Json& service) {
  std::vector<Healings> all;
  for (const Json& after : service["convergence"]["after"]) {
    const std::string fault = after["fault"];
    auto found = std::find_if(all.begin(), all.end(),
                              [&](const Healings& healings) { return healings.fault == fault; });
    if (found == all.end()) found = all.insert(found, {.fault = fault});
    found->add(after);
  }
  return all;
}

void add_services(std::string& text, const Json& result) {
  for (const auto& [name, service] : result["services"].items()) {
    const auto copies = service.value("copies", std::size_t{1});
    text += fmt::format("{} ({}, {}{})\n", tinted(name, Tone::strong),
                        service["model"].get<std::string>(),
                        copies == 1 ? "" : fmt::format("{} copies of ", copies),
                        counted(service["nodes"].size() / copies, "node"));
    for (const Json& note : service["notes"]) text += terminal::paragraph(note);
    const Json& all = service["phases"]["all"];
    std::vector<std::string> facts;
    if (all["messages_per_operation"].is_number()) {
      facts.push_back(fmt::format("{:.1f} messages and {} bytes per operation",
                                  all["messages_per_operation"].get<double>(),
                                  shown(all["bytes_per_operation"], terminal::count)));
    }
    if ((!keeps_data(service) || copies > 1) && all["imbalance"].is_number()) {
      facts.push_back(fmt::format("{} requests, the busiest {} took {:.2f} times its share",
                                  shown(all["requests"], terminal::count),
                                  copies == 1 ? "node" : "copy", all["imbalance"].get<double>()));
    }
    for (const auto& more :
         {keeps_data(service) ? facts_of_replicas(all) : std::vector<std::string>(),
          facts_of_connections(all), facts_of_model(service, all)}) {
      facts.insert(facts.end(), more.begin(), more.end());
    }
    if (!facts.empty()) text += terminal::filled(facts, "; ");
    text += about_lost_writes(all, !result["faults"].empty());
    for (const Healings& healings : healings_of(service)) text += healings.line();
    if (const auto more = service["convergence"].value("not_measured", 0U); more > 0) {
      text += fmt::format("  convergence was not measured after {} more faults ended\n", more);
    }
  }
}

/// "availability of clients: above 2 (found 0.99)".
std::string judged(const Json& expectation) {
  const char* mark = expectation.contains("understated") ? " †, of answered requests only" : "";
  return expectation["text"].get<std::string>() +
         (expectation.contains("why")
              ? ": " + expectation["why"].get<std::string>()
              : fmt::format(" (found {}{})", expectation["value"].dump(), mark));
}

void add_expectations(std::string& text, const Json& result) {
  for (const Json& expectation : result["expectations"]) {
    const bool met = expectation["met"];
    text += fmt::format("{} {}\n", tinted(met ? "met  " : "UNMET", met ? Tone::good : Tone::bad),
                        judged(expectation));
  }
}

std::string claimed(const Json& result) {
  std::string text;
  for (const auto& [name, service] : result["services"].items()) {
    if (!keeps_data(service)) continue;
    if (!text.empty()) text += ", ";
    text += pacelc_word(service["claims"]["partition"], service["claims"]["else"]);
  }
  return text;
}

std::string measured(const Json& result) {
  std::string text;
  for (const auto& [name, of_service] : result["measured"].items()) {
    if (!text.empty()) text += ", ";
    text += pacelc_word(of_service["partition"], of_service["else"]);
  }
  return text;
}

/// What each service was measured to be, why, and what it claims.
void add_classes(std::string& text, const Json& result) {
  for (const auto& [name, of_service] : result["measured"].items()) {
    const Json& claims = result["services"][name]["claims"];
    text += fmt::format("\nPACELC{}: measured {}, claimed {}\n",
                        result["measured"].size() > 1 ? " of " + name : "",
                        pacelc_word(of_service["partition"], of_service["else"]),
                        pacelc_word(claims["partition"], claims["else"]));
    for (const Json& why : of_service["why"]) text += terminal::paragraph(why);
  }
}

}  // namespace

std::string run_summary(const Json& result) {
  std::string text =
      fmt::format("{}  (seed {})\n\n", tinted(result["scenario"].get<std::string>(), Tone::strong),
                  result["seed"].get<std::uint64_t>());
  text += about_strikes(result["strikes"]);
  const auto phases = phase_names({&result, 1});
  for (const auto& [name, workload] : result["workloads"].items()) {
    add_workload(text, name, workload, phases);
  }
  text += warmup_found(result);
  add_services(text, result);
  text += "\n" + load_summary(result);
  add_consistency(text, result);
  add_classes(text, result);
  if (!result["expectations"].empty()) {
    text += "\n";
    add_expectations(text, result);
  }
  return text;
}

namespace {

/// One row of a comparison: a figure of every run.
struct Figure {
  const char* title;
  const char* path;  ///< of the figure in a workload's phase
  std::string (*as)(double);
};

const std::vector<Figure> rows_compared{{"answered well", "/availability", terminal::percent},
                                        {"goodput per s", "/goodput", terminal::count},
                                        {"latency p50", "/latency/p50", terminal::milliseconds},
                                        {"latency p99", "/latency/p99", terminal::milliseconds},
                                        {"stale reads", "/stale_fraction", terminal::percent},
                                        {"lost updates", "/lost_updates", terminal::count}};

std::string cell(const Json& result, const std::string& workload, const std::string& phase,
                 const Figure& figure) {
  const Json::json_pointer path(figure.path);
  const Json& workloads = result["workloads"];
  if (!workloads.contains(workload) || !workloads[workload]["phases"].contains(phase)) return "-";
  const Json& figures_of_phase = workloads[workload]["phases"][phase];
  return figures_of_phase.contains(path) ? shown(figures_of_phase[path], figure.as) : "-";
}

/// The least served region of a phase.
std::string worst_region(const Json& result, const std::string& workload,
                         const std::string& phase) {
  const Json& workloads = result["workloads"];
  if (!workloads.contains(workload) || !workloads[workload]["phases"].contains(phase)) return "-";
  const Json& p = workloads[workload]["phases"][phase];
  if (!p.contains("regions")) return "-";
  double least = 2;
  for (const auto& [region, figures_of_region] : p["regions"].items()) {
    if (figures_of_region["availability"].is_number()) {
      least = std::min(least, figures_of_region["availability"].get<double>());
    }
  }
  return least > 1 ? "-" : terminal::percent(least);
}

/// What the models of services count that all have, if anything of it has happened.
void add_figures_of_models(Table& table, const std::vector<Json>& results) {
  for (const auto& [name, service] : results.front()["services"].items()) {
    std::vector<std::vector<std::string>> rows;
    Json figures = service["figures"];
    if (std::find(figures.begin(), figures.end(), "lost_writes") == figures.end()) {
      figures.push_back("lost_writes");
    }
    for (const Json& figure : figures) {
      const auto counted = figure.get<std::string>();
      const auto path = Json::json_pointer() / "services" / name / "phases" / "all" / counted;
      std::vector<std::string> row{"  " + in_words(counted)};
      bool any = false;
      for (const Json& result : results) {
        const Json value = result.contains(path) ? result[path] : Json();
        any |= value > 0;
        row.push_back(shown(value, style_of(service, counted)));
      }
      if (any) rows.push_back(std::move(row));
    }
    if (!rows.empty()) table.add({name}, Tone::strong);
    for (auto& row : rows) table.add(std::move(row));
  }
}

}  // namespace

Json unmet_in(const std::vector<Json>& results) {
  Json unmet = Json::array();
  for (const Json& result : results) {
    for (const Json& expectation : result["expectations"]) {
      if (expectation["met"].get<bool>()) continue;
      unmet.push_back({{"scenario", result["scenario"]}, {"text", judged(expectation)}});
    }
  }
  return unmet;
}

std::string unmet_lines(const Json& unmet) {
  std::string text;
  for (const Json& each : unmet) {
    text += fmt::format("{} {}: {}\n", tinted("UNMET", Tone::bad),
                        each["scenario"].get<std::string>(), each["text"].get<std::string>());
  }
  return text;
}

std::string nothing_in_common(const Json& first, const Json& other) {
  for (const auto& [name, workload] : first["workloads"].items()) {
    if (other["workloads"].contains(name)) return {};
  }
  return fmt::format("{}: not compared, since no workload has the name of one of {}\n",
                     other["scenario"].get<std::string>(), first["scenario"].get<std::string>());
}

std::string comparison(const std::vector<Json>& results) {
  std::vector<std::string> headings{""};
  for (const Json& result : results) headings.push_back(result["scenario"]);
  Table table(headings);
  const Json& first = results.front();
  const auto phases = phase_names(results);
  for (const auto& [workload, figures_of_workload] : first["workloads"].items()) {
    for (const std::string& phase : phases) {
      if (phase == more_phases) {
        table.add({phase}, Tone::dim);
        continue;
      }
      table.add({first["workloads"].size() > 1 ? workload + ", " + phase : phase}, Tone::strong);
      for (const Figure& figure : rows_compared) {
        std::vector<std::string> row{std::string("  ") + figure.title};
        for (const Json& result : results) row.push_back(cell(result, workload, phase, figure));
        table.add(row);
        if (figure.path == std::string("/availability")) {
          std::vector<std::string> worst{"    in the worst region"};
          for (const Json& result : results) worst.push_back(worst_region(result, workload, phase));
          table.add(worst);
        }
      }
    }
  }
  add_figures_of_models(table, results);
  table.add({"checks"}, Tone::strong);
  for (const auto& [check, verdict_of_first] : first["checks"].items()) {
    std::vector<std::string> row{"  " + check};
    for (const Json& result : results) {
      row.push_back(result["checks"].contains(check)
                        ? result["checks"][check]["verdict"].get<std::string>()
                        : "-");
    }
    table.add(row);
    for (std::size_t i = 1; i < row.size(); ++i) {
      table.tint(i, row[i] == "valid" ? Tone::good : row[i] == "invalid" ? Tone::bad : Tone::dim);
    }
  }
  table.add({"PACELC"}, Tone::strong);
  std::vector<std::string> claims{"  claimed by its parameters"};
  std::vector<std::string> classes{"  measured"};
  for (const Json& result : results) {
    claims.push_back(claimed(result));
    classes.push_back(measured(result));
  }
  table.add(claims);
  table.add(classes, Tone::strong);
  std::string text = table.text();
  for (std::size_t i = 1; i < results.size(); ++i) text += nothing_in_common(first, results[i]);
  return text;
}

}  // namespace faultline
