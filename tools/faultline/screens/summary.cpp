#include "tools/faultline/screens/summary.hpp"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <span>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/findings/clauses.hpp"
#include "sim/model/event_kind.hpp"
#include "sim/run/result/verdicts.hpp"
#include "sim/run/wording.hpp"
#include "sim/scenario/schema/builtin_metrics.hpp"
#include "sim/scenario/schema/metric_names.hpp"
#include "sim/summary/look_up.hpp"
#include "sim/summary/read.hpp"

#include "tools/faultline/screens/consistency_summary.hpp"
#include "tools/faultline/screens/cost_summary.hpp"
#include "tools/faultline/screens/extrapolation_summary.hpp"
#include "tools/faultline/screens/outage_summary.hpp"
#include "tools/faultline/screens/page_screen.hpp"
#include "tools/faultline/screens/service_summary.hpp"
#include "tools/faultline/screens/trial_summary.hpp"
#include "tools/faultline/screens/warmups.hpp"
#include "tools/faultline/terminal/terminal.hpp"

namespace faultline {
namespace {

using summary::Summary;
using terminal::tinted;
using terminal::Tone;
using wording::counted;
using wording::in_words;

using NumberFormat = std::string (*)(double);

/// How a metric of a workload, or of this service, is written.
NumberFormat format_of(const std::string& figure, const summary::Service& service = {}) {
  const std::string_view unit = service.metrics.contains(figure) ? service.metrics[figure].unit
                                                                 : name_of(unit_of_metric(figure));
  return unit == name_of(Unit::duration)   ? wording::duration
         : unit == name_of(Unit::fraction) ? wording::percent
                                           : terminal::count;
}

std::string shown(const Json& value, NumberFormat as) {
  return value.is_number() ? as(value.get<double>()) : "-";
}

/// What the intervals of the table are, and why figures have none. That the stretch before a fault
/// is too short for any is no news.
std::string about_intervals(const Json& of_phase, bool before_a_fault) {
  std::vector<std::pair<std::string, std::vector<std::string>>> without;  // why, which
  bool any = false;
  for (const BuiltinMetric& metric : metrics_of_view("run")) {
    const Json interval = of_phase.value(Json::json_pointer(metric.pointer), Json());
    any |= interval.contains("value");
    if (!interval.contains("why")) continue;
    const auto why = interval["why"].get<std::string>();
    auto found = std::find_if(without.begin(), without.end(),
                              [&](const auto& reason) { return reason.first == why; });
    if (found == without.end()) found = without.insert(found, {why, {}});
    found->second.push_back(metric.heading);
  }
  if (before_a_fault && !any) return {};
  std::string text;
  if (any) {
    text += terminal::paragraph(
        "± is the 95 % confidence interval within this run. Use --trials for run-to-run "
        "variation.");
  }
  for (const auto& [why, names] : without) {
    text += terminal::paragraph(
        fmt::format("no interval for {}: {} (--trials gives one)", fmt::join(names, ", "), why));
  }
  return text;
}

/// What answers to queries by attribute missed, or showed though it was not so any more.
std::string about_queries(const std::string& phase, const Json& kinds) {
  if (!kinds.contains("query") || !kinds["query"]["incomplete_fraction"].is_number()) return {};
  const Json& query = kinds["query"];
  const std::string since = query["missed_rows"] > 0
                                ? fmt::format(" that had existed for up to {}",
                                              shown(query["missed_time"], wording::duration))
                                : "";
  return terminal::paragraph(
      fmt::format("queries, {}: {} missed a row{}, {} returned an outdated one", phase,
                  shown(query["incomplete_fraction"], wording::percent), since,
                  shown(query["outdated_fraction"], wording::percent)));
}

/// Of whoever keeps connections to those whom he asks.
std::vector<std::string> facts_of_connections(const Json& all) {
  if (!all.contains("connections")) return {};
  const Json& connections = all["connections"];
  std::vector<std::string> facts{
      fmt::format("{} used, {} requests on each", counted(connections["used"], "connection"),
                  shown(connections["requests_per_connection"], terminal::count))};
  if (connections["retransmissions"] > 0) {
    facts.push_back(counted(connections["retransmissions"], "packet") + " retransmitted");
  }
  return facts;
}

std::string workload_notes(const Json& workload) {
  std::string text;
  for (const auto& [phase, figures] : workload["phases"].items()) {
    if (phase != "all" || workload["phases"].size() > 2)
      text += about_queries(phase, figures.value("kinds", Json::object()));
  }
  if (const auto facts = facts_of_connections(workload["phases"]["all"]); !facts.empty()) {
    text += terminal::filled(facts, "; ");
  }
  for (const auto& [phase, figures] : workload["intervals"].items()) {
    text += about_intervals(figures, phase == "before");
  }
  return text;
}

void add_workloads(std::string& text, const Json& result, const Summary& run,
                   const findings::Page& page) {
  text += details_text(page, "phases", "");
  for (const summary::Workload& each : run.workloads) {
    const std::string table = details_text(page, "phases", each.name);
    const std::string notes = about_outages(each) + workload_notes(result["workloads"][each.name]);
    const std::string kinds = details_text(page, "kinds", each.name);
    text += (table.empty() && !notes.empty() ? each.name + "\n" : table) + notes +
            (kinds.empty() ? "" : "\n") + kinds;
    if (!text.ends_with("\n\n")) text += "\n";
  }
}

/// Whoever stands in front of others promises nothing of its own.
bool keeps_data(const Json& service) { return service["claims"].is_object(); }

std::string leader_location(const Json& service, std::vector<std::string> regions) {
  if (service.contains("hosts")) return "leaders in " + wording::listed(regions);
  const std::string first = "leader in " + regions.front();
  regions.erase(regions.begin());
  return regions.empty() ? first
                         : "first " + first + ", later leaders in " + wording::listed(regions);
}

/// "led by db/0, db/1 (31.8 s)"; or the number of elections, if they are many.
std::string leaders_text(const Json& result, const std::string& name) {
  std::vector<std::string> leaders;
  for (const Json& event : result["events"]) {
    if (event["service"] != name || string_at(event, {"event"}) != EventKind::leader_elected.name)
      continue;
    leaders.push_back(string_at(event, {"node"}) +
                      (leaders.empty() ? "" : " (" + wording::duration(event["at"]) + ")"));
  }
  const Json& service = result["services"][name];
  if (leaders.empty() || leaders.size() > 4 || result["events_omitted"] > 0 ||
      service.value("copies", 1) > 1) {
    const Json& elections = service["phases"]["all"]["leader_changes"];
    return counted(elections, "election") +
           (elections > 1 && result["warmup"] == 0 ? " including those at start-up" : "");
  }
  return fmt::format("led by {}", fmt::join(leaders, ", "));
}

std::vector<std::string> facts_of_replicas(const Json& result, const std::string& name) {
  const Json& all = result["services"][name]["phases"]["all"];
  std::vector<std::string> facts;
  const Json& service = result["services"][name];
  const bool only_started = service.contains("hosts") &&
                            all["leader_changes"] <= service["copies"] &&
                            all["time_without_leader"] < 1;
  if (!only_started && (all["leader_changes"] > 0 || all["time_without_leader"] > 0)) {
    facts.push_back(fmt::format("{}, {} without a leader", leaders_text(result, name),
                                shown(all["time_without_leader"], wording::duration)));
  }
  if (all["replication_lag_max"] > 0) {
    facts.push_back(fmt::format("replication lag {} on average, up to {}",
                                shown(all["replication_lag_mean"], wording::duration),
                                shown(all["replication_lag_max"], wording::duration)));
  }
  if (all["conflicts"] > 0) facts.push_back(counted(all["conflicts"], "conflict"));
  if (all["detection_first"].is_number()) {
    facts.push_back(fmt::format("crashes detected after {}, by all nodes after {}",
                                shown(all["detection_first"], wording::duration),
                                shown(all["detection_last"], wording::duration)));
  }
  if (all["suspicions"] > 0) {
    facts.push_back(fmt::format("{}, {} of them false; {}", counted(all["suspicions"], "suspicion"),
                                wording::number(all["false_suspicions"]),
                                counted(all["false_deaths"], "false death")));
  }
  return facts;
}

/// What its model counts: whatever has happened at all, and is not in a table of headline metrics.
std::vector<std::string> facts_of_model(const summary::Service& service) {
  const bool has_table = !service.headline_metrics().empty();
  std::vector<std::string> facts;
  for (const std::string& name : service.figures) {
    const double value = service.all().numbers(name);
    const summary::MetricStyle& style = service.metrics[name];
    const bool is_declared = has_table && service.metrics.contains(name);
    if (!(value > 0) || (is_declared && style.headline)) continue;
    facts.push_back(in_words(name) + ": " +
                    (is_declared || style.unit == "size" ? wording::quantity(value, style.unit)
                                                         : format_of(name, service)(value)));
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

  /// `live_differ`: whether replicas that are up differ at the end.
  std::string line(bool live_differ) const {
    const bool once = times == 1;
    const std::string ended =
        fmt::format("when \"{}\" ended{}", fault, once ? "" : fmt::format(", {} times", times));
    if (most_keys == 0) return fmt::format("  no key had diverged {}\n", ended);
    return terminal::paragraph(fmt::format(
        "{}{} had diverged {}; {}", once ? "" : "up to ",
        counted(static_cast<double>(most_keys), "key"), ended,
        for_ever
            ? (live_differ ? "some never converged" : "some still differ on a node that is down")
            : fmt::format("all had converged after {}{}", once ? "" : "at most ",
                          wording::duration(slowest))));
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

std::string size_text(const Json& service) {
  const auto copies = service.value("copies", std::size_t{1});
  const std::size_t nodes = service["nodes"].size() / copies;
  const auto count = [](std::size_t number, const char* noun) {
    return counted(static_cast<double>(number), noun);
  };
  if (service.contains("hosts")) {
    return fmt::format(
        "{} of {} on {}{}", count(service.value("initial_size", copies), "shard"),
        count(service.value("members", nodes), "node"), count(service["hosts"], "host"),
        service.contains("initial_size") || service.contains("members") ? " at first" : "");
  }
  const std::size_t first =
      service.value("initial_size", nodes - service.value("spare_nodes", std::size_t{0}));
  return (copies == 1 ? "" : fmt::format("{} replica groups of ", copies)) + count(first, "node") +
         (first < nodes
              ? fmt::format(" at first, up to {}", service.contains("members")
                                                       ? service.value("peak_nodes", first)
                                                       : nodes)
              : "");
}

void add_services(std::string& text, const Json& result, const Summary& run,
                  const findings::Page& page) {
  for (const auto& [name, service] : result["services"].items()) {
    const auto copies = service.value("copies", std::size_t{1});
    const std::string table = details_text(page, "service", name);
    const bool has_table = !table.empty();
    if (has_table && !text.ends_with("\n\n")) text += "\n";
    const Json& full = member_at(result, {"extrapolation", "services", name, "full_nodes"});
    const bool shrunk = full.is_number() && full != service["nodes"].size();
    text +=
        fmt::format("{} ({}, {}{})\n", tinted(name, Tone::strong),
                    service["model"].get<std::string>(), size_text(service),
                    shrunk ? fmt::format(" in the run, {} nodes at full size", full.dump()) : "");
    text += table + verdicts_of_service(run, run.services[name], true);
    for (const Json& note : service["notes"]) text += terminal::paragraph(note);
    const Json& all = service["phases"]["all"];
    std::vector<std::string> facts;
    if (service.contains("leader_regions")) {
      facts.push_back(
          leader_location(service, service["leader_regions"].get<std::vector<std::string>>()));
    }
    if (all["messages_per_operation"].is_number()) {
      facts.push_back(fmt::format("{:.1f} messages and {} bytes per operation",
                                  all["messages_per_operation"].get<double>(),
                                  shown(all["bytes_per_operation"], terminal::count)));
    }
    if ((!keeps_data(service) || copies > 1) && !service.contains("initial_size") &&
        all["imbalance"] > 0) {
      facts.push_back(fmt::format("the busiest {} took {:.2f} times the mean load",
                                  copies == 1 ? "node" : "replica group",
                                  all["imbalance"].get<double>()));
      if (number_at(all, {"time_without_leader"}) > 1)
        facts.back() += ", refused requests included";
    }
    for (const auto& more :
         {keeps_data(service) ? facts_of_replicas(result, name) : std::vector<std::string>(),
          facts_of_connections(all), facts_of_model(run.services[name])}) {
      facts.insert(facts.end(), more.begin(), more.end());
    }
    if (!facts.empty()) text += terminal::filled(facts, "; ");
    text += about_lost_writes(run.services[name].all(), !result["faults"].empty());
    for (const Healings& healings : healings_of(service)) {
      text += healings.line(service["convergence"]["diverged_keys_at_end"] != 0);
    }
    if (const auto more = service["convergence"].value("not_measured", 0U); more > 0) {
      text += fmt::format("  convergence was not measured after {} more faults ended\n", more);
    }
    text += worst_parts(service);
    if (has_table) text += "\n";
  }
  if (text.ends_with("\n\n")) text.pop_back();
}

/// The value that an expectation found, in the unit of its metric.
std::string found_value(const Json& expectation, const Json& result) {
  const Json& value = expectation["value"];
  if (value == valid_in_sample) return "valid in a sample";
  if (value.is_string()) return value.get<std::string>();
  const std::string metric = string_at(expectation, {"metric"});
  NumberFormat format = format_of(metric);
  for (const Json& service : result["services"]) {
    if (member_at(service, {"metrics"}).contains(metric))
      format = format_of(metric, summary::read_record<summary::Service>(service));
  }
  const double number = value.get<double>();
  return format == terminal::count ? wording::rounded(number, 6) : format(number);
}

/// "availability of clients: above 0.999 (found 99.0 %)".
std::string judged(const Json& expectation, const Json& result) {
  const char* mark = expectation.contains("understated") ? " †, of successful requests only" : "";
  return expectation["text"].get<std::string>() +
         (expectation.contains("why")
              ? ": " + expectation["why"].get<std::string>()
              : fmt::format(" (found {}{})", found_value(expectation, result), mark));
}

/// What each service was measured to be, why, and what it claims.
void add_classes(std::string& text, const Json& result, const Summary& run) {
  for (const summary::Pacelc& measured : run.measured) {
    const summary::Pacelc& claims = run.services[measured.name].claims;
    const bool was_lucky = (measured.partition == "C" && claims.partition == "A") ||
                           (measured.otherwise == "C" && claims.otherwise == "L");
    text += fmt::format("PACELC of {}: measured {}, claimed {}{}\n", measured.name,
                        findings::pacelc_text(measured), findings::pacelc_text(claims),
                        was_lucky ? " (a C that is only measured is no guarantee)" : "");
    for (const Json& why : result["measured"][measured.name]["why"]) {
      text += terminal::paragraph(why);
    }
  }
}

}  // namespace

std::string expectation_line(const std::string& text, bool met) {
  return tinted(terminal::paragraph(text, met ? "met   " : "UNMET "), met ? Tone::good : Tone::bad);
}

std::string run_summary(const Json& result) {
  const summary::ComparedRun run{"", summary::read_summary(result)};
  return run_summary(result, run.summary, findings::page_of_run(run, {}, true));
}

std::string run_summary(const Json& result, const Summary& run, const findings::Page& page) {
  std::string text = fmt::format(
      "{}  (seed {}{})\n\n", tinted(result["scenario"].get<std::string>(), Tone::strong),
      result["seed"].get<std::uint64_t>(), result.contains("partial") ? ", partial" : "");
  const Json& scaled = member_at(result, {"extrapolation"});
  text.insert(text.size() - 1, extrapolation_line(scaled));
  text += findings_text(page.findings, true) + "\n" + extrapolation_caveats(scaled) +
          about_strikes(result["strikes"]);
  text += overload_line(scaled);
  add_workloads(text, result, run, page);
  text += large_run_line(result) + warmup_found(result);
  add_services(text, result, run, page);
  text += "\n" + details_text(page, "load") + "\n";
  add_consistency(text, result, run);
  add_classes(text, result, run);
  if (text.ends_with("\n\n")) text.pop_back();
  text += findings::open_guesses_text(run.guesses, true);
  if (result.contains("cost")) text += "\n" + cost_summary(run);
  if (!result["expectations"].empty()) {
    text += "\n";
    for (const Json& each : result["expectations"])
      text += expectation_line(judged(each, result), each["met"]);
  }
  return text;
}

Json unmet_in(const std::vector<Json>& results) {
  Json unmet = Json::array();
  for (const Json& result : results) {
    for (const Json& expectation : result["expectations"]) {
      if (expectation["met"].get<bool>()) continue;
      unmet.push_back({{"scenario", result["scenario"]}, {"text", judged(expectation, result)}});
    }
  }
  return unmet;
}

std::string unmet_lines(const Json& unmet) {
  std::string text;
  for (const Json& each : unmet) {
    const auto line = each["scenario"].get<std::string>() + ": " + each["text"].get<std::string>();
    text += expectation_line(line, false);
  }
  return text;
}

}  // namespace faultline
