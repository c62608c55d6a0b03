#include "sim/experiment/explain/observation.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdint>
#include <map>
#include <utility>

#include <fmt/format.h>

#include "sim/check/consistency/staleness.hpp"
#include "sim/experiment/attribution/attribution.hpp"
#include "sim/experiment/explain/cures.hpp"
#include "sim/experiment/findings/findings.hpp"
#include "sim/experiment/findings/harms.hpp"
#include "sim/experiment/findings/no_cost.hpp"
#include "sim/experiment/findings/result_view.hpp"
#include "sim/experiment/jobs/watchdog.hpp"
#include "sim/run/metrics/latency.hpp"
#include "sim/run/result/result.hpp"
#include "sim/summary/guesses.hpp"
#include "sim/summary/wording.hpp"

namespace faultline::explain {
namespace {

constexpr std::array<std::pair<const char*, double>, 3> tail_quantiles{
    {{"latency.p99", 0.99}, {"latency.p999", 0.999}, {"latency.max", 1}}};

Json symptom_of(const Json& episode) {
  const Json& symptom = episode.at("symptom");
  const bool errors = symptom.at("kind") == "errors";
  const bool latency = symptom.at("kind") == "latency";
  const double usual = std::max(0.0, number_at(symptom, {"usual"}));
  return {{"kind", symptom.at("kind")},
          {"of", episode.at("of")},
          {"metric", symptom.at("metric")},
          {"unit", errors || symptom.at("kind") == "staleness" ? "fraction" : "duration"},
          {"from", episode.at("from")},
          {"to", episode.at("to")},
          {"usual", errors ? 1 - usual : usual},
          // The p99 of all requests may be that of a kind or a region that is always slower.
          {"kinds", latency ? symptom.at("kinds") : Json::array()},
          {"regions", latency ? symptom.at("regions") : Json::array()}};
}

/// The symptom's metric in a sentence.
std::string label_of(const Json& symptom) {
  auto metric = symptom["metric"].get<std::string>();
  if (symptom["kind"] == "loss") return "loss of writes";
  if (symptom["kind"] == "lag") return "peak lag";
  if (symptom["kind"] == "staleness") return "stale read rate";
  if (symptom["kind"] != "latency") return metric;
  if (metric == "latency.max") return "maximum latency";
  return metric == "latency.p999" ? "p99.9 latency" : "p99 latency";
}

/// Availability and tail latencies of the requests that were in flight during the episode.
Json request_metrics(const Run& run, const Json& symptom) {
  const RunHistory& history = run.history();
  const auto workload = std::ranges::find(history.workloads, symptom["of"].get<std::string>()) -
                        history.workloads.begin();
  const Time from{from_seconds(symptom["from"].get<double>())};
  const Time to{from_seconds(symptom["to"].get<double>())};
  const auto kinds = symptom["kinds"].get<std::vector<std::string>>();
  const auto regions = symptom["regions"].get<std::vector<std::string>>();
  const auto includes = [](const std::vector<std::string>& names, std::string_view name) {
    return names.empty() || std::find(names.begin(), names.end(), name) != names.end();
  };
  OutcomeCounts counts;
  LatencyCollector collector(history.large());
  for (const Operation& operation : history.operations) {
    if (operation.workload != workload || operation.part) continue;
    if (operation.completed < from || operation.intended > to) continue;
    if (!includes(kinds, name_of(operation.kind)) ||
        !includes(regions, history.regions[operation.region])) {
      continue;
    }
    counts.count(operation);
    if (operation.answered()) collector.add(operation.latency());
  }
  Json metrics = {{"availability", or_null(counts.availability())}};
  const Latencies latencies = collector.take();
  for (const auto& [name, share] : tail_quantiles) {
    metrics[name] = latencies.empty() ? Json() : Json(seconds(quantile(latencies, share)));
  }
  return metrics;
}

/// The rows that a workload lacks if services read for it: `goodput` counts those reads.
Series indirect_staleness(const Run& run, const std::string& name) {
  const RunHistory& history = run.history();
  if (history.large()) return {};
  std::map<std::uint32_t, std::vector<std::uint16_t>> by_store;
  for (std::size_t i = 0; i < history.workloads.size(); ++i) {
    const std::size_t own = history.scenario_workloads();
    const std::optional<std::uint32_t> store =
        i < own ? keeper_seen_by(run.scenario(), history.workloads[i])
                : std::optional<std::uint32_t>(history.derived[i - own].store);
    if (store) by_store[*store].push_back(static_cast<std::uint16_t>(i));
  }
  std::map<Time, std::pair<double, double>> counts;  // reads, stale reads
  for (const auto& [store, workloads] : by_store) {
    for (const ReadStaleness& each : measure_staleness(history.in_memory(), workloads)) {
      const Operation& read = history.operations[each.read];
      const auto origin = history.origin_of(read.workload);
      if (!origin || history.workloads[*origin] != name) continue;
      auto& [reads, stale] = counts[read.invoked - (read.invoked - Time{}) % run.interval()];
      ++reads;
      if (each.stale()) ++stale;
    }
  }
  Series rows;
  rows.reserve(2 * counts.size());
  for (const auto& [at, count] : counts) {
    rows.push_back({at, "workload", name, "goodput", count.first});
    rows.push_back({at, "workload", name, "stale_fraction", count.second / count.first});
  }
  return rows;
}

/// Adds the symptom's "series"; returns its peak for lag, and otherwise its mean over requests.
/// Null if the episode's time has no sample.
Json follow_series(const Run& run, const Series& series, Json& symptom) {
  const bool lag = symptom["kind"] == "lag";
  const auto of = symptom["of"].get<std::string>();
  const auto metric =
      symptom["kind"] == "latency" ? "latency_p99" : symptom["metric"].get<std::string>();
  const double interval = seconds(run.interval());
  Json points = Json::array();
  double goodput = 0;  // a workload's row of it comes first in each interval
  std::optional<double> peak;
  double sum = 0;
  double weight = 0;
  for (const SeriesRow& row : series) {
    if (row.name != of || row.scope != (lag ? "service" : "workload")) continue;
    if (row.metric == "goodput") goodput = row.value;
    if (row.metric != metric) continue;
    const double at = seconds(row.at);
    points.push_back({at + interval / 2, row.value});
    if (at + interval <= symptom["from"] || at >= symptom["to"]) continue;
    peak = std::max(peak.value_or(0), row.value);
    sum += goodput * row.value;
    weight += goodput;
  }
  symptom["series"] = std::move(points);
  if (lag) return or_null(peak);
  return weight > 0 ? Json(sum / weight) : Json();
}

/// Where lost writes are the worst harm of a run, they stand in for its first episode.
void lead_with_losses(const Json& result, const std::vector<Finding>& findings, Json& episodes) {
  if (findings.empty()) return;
  const bool of_records = findings[0].rank == Finding::Rank::anomaly;
  const char* const metric = of_records ? "lost_records" : "lost_writes";
  if (!of_records && findings[0].chart != "consistency") return;
  const Json& service = member_at(result, {"services", findings[0].of});
  if (!(number_at(service, {"phases", "all", metric}) > 0) ||
      member_at(service, {"consumes"}).is_string())
    return;
  const Json& loss = member_at(result, {"diagnosis", "losses", findings[0].of});
  episodes.insert(episodes.begin(), Json{{"of", findings[0].of},
                                         {"from", result["warmup"]},
                                         {"to", result["duration"]},
                                         {"symptom", {{"kind", "loss"}, {"metric", metric}}},
                                         {"loss", loss},
                                         {"text", findings[0].text()}});
}

/// A median of the whole run shifts with who is served during a fault, so it is taken before.
Json harms_with_calm_medians(const Json& result) {
  const Json usual = measure_harms(result, "before");
  Json all = measure_harms(result);
  for (const auto& [name, reading] : usual.items()) {
    if (reading["harm"] == "latency.p50") all[name] = reading;
  }
  return all;
}

}  // namespace

Json observe(const Scenario& scenario, const Json& tested) {
  const auto attributor = tested.is_null() ? make_attributor(scenario) : nullptr;
  WatchedRun watched(scenario);
  const Run& run = watched.simulate();
  Analysis analysis = analyse(run, attributor.get());
  add_guesses(analysis.result, run.scenario());
  const Json& result = analysis.result;
  Json seen = {{"diagnosis", member_at(result, {"diagnosis"})},
               {"faults", result["faults"]},
               {"duration", result["duration"]},
               {"services", services_for_caveats(result)},
               {"symptom", tested},
               {"cost", nullptr},
               {"lost", total_of_services(result, "lost_writes") +
                            total_of_services(result, "lost_records")},
               {"harms", harms_with_calm_medians(result)}};
  const auto findings = tested.is_null() ? findings_of_run(result) : std::vector<Finding>();
  std::vector<std::string> texts;
  for (const Finding& each : findings) {
    texts.push_back(each.text());
    if (each.tone == Finding::Tone::bad || each.rank == Finding::Rank::harm)
      seen.emplace("bad", each.text());
    const bool is_loss = each.chart == "consistency" && !each.cause.empty() &&
                         member_at(result, {"diagnosis", "losses"}).contains(each.of);
    if (is_loss || each.rank == Finding::Rank::anomaly) seen.emplace("data_harm", each.text());
  }
  seen["counts"] = measure_counts(result, texts);
  if (result.contains("guesses")) seen["guesses"] = result["guesses"];
  if (result.contains("cost")) {
    // Every workload has the bill of the whole design.
    const Json& phase = member_at(result["workloads"].front(), {"phases", billed_phase(result)});
    seen["cost"] = {{"monthly", member_at(phase, {"cost", "monthly"})},
                    {"currency", member_at(result, {"cost", "currency"})}};
  }
  if (tested.contains("count")) {
    seen["symptom"]["value"] = member_at(seen, {"counts", tested["count"], "symptom", "value"});
    return seen;
  }
  Json& episodes = seen["diagnosis"]["episodes"];
  if (tested.is_null()) lead_with_losses(result, findings, episodes);
  if (tested.is_null() && episodes.empty()) return seen;
  Json symptom = tested.is_null() ? symptom_of(episodes[0]) : tested;
  Json value = follow_series(run, analysis.series, symptom);
  if (symptom["kind"] == "loss") {
    symptom["unit"] = "none";
    value = member_at(result, {"services", symptom["of"], "phases", "all", symptom["metric"]});
  } else if (symptom["kind"] == "staleness" && value.is_null()) {
    value = follow_series(run, indirect_staleness(run, symptom["of"].get<std::string>()), symptom);
  } else if (symptom["kind"] == "errors" || symptom["kind"] == "latency") {
    const Json metrics = request_metrics(run, symptom);
    if (tested.is_null() && symptom["kind"] == "latency") {
      // Stalls that are far apart may hold less than a hundredth of the requests between them.
      const double slow = 0.9 * number_at(episodes[0], {"symptom", "value"});
      for (const auto& [name, share] : tail_quantiles) {
        symptom["metric"] = name;
        if (number_at(metrics, {name}) >= slow) break;
      }
    }
    value = member_at(metrics, {symptom["metric"].get<std::string>()});
    if (symptom["kind"] == "latency") {
      const double failed = 1 - number_at(metrics, {"availability"});
      symptom["failed"] = std::isnan(failed) ? Json() : Json(failed);
    }
  }
  symptom["label"] = label_of(symptom);
  symptom["value"] = std::move(value);
  seen["symptom"] = std::move(symptom);
  return seen;
}

std::string measurement_problem(const Json& before, const Json& after) {
  const auto label = before["symptom"]["label"].get<std::string>();
  // Latency is that of answered requests, so it falls if the slow ones fail instead.
  const double failed = number_at(after, {"symptom", "failed"});
  const bool hidden = failed > 1.25 * number_at(before, {"symptom", "failed"}) + 0.01;
  if (hidden || failed == 1) {
    return fmt::format("in its run {} of the requests failed, which {} leaves out",
                       wording::percent(failed), label);
  }
  if (std::isfinite(effect_on(before, after))) return "";
  return fmt::format("in its run, {} could not be measured", label);
}

double effect_on(const Json& before, const Json& after) {
  const Json& symptom = before["symptom"];
  const double ideal = symptom["kind"] == "errors" ? 1 : 0;
  const double was = std::abs(number_at(symptom, {"value"}) - ideal);
  const double is = std::abs(number_at(after, {"symptom", "value"}) - ideal);
  const double usual = std::min(std::abs(number_at(symptom, {"usual"}) - ideal), was / 2);
  return std::min((was - is) / (was - usual), 1.0);
}

const Json& remaining_episode(const Json& observed) {
  static const Json none;
  const Json& symptom = observed["symptom"];
  // A timeout or a bounded queue turns one of these into the other.
  const auto of_requests = [](const Json& kind) { return kind == "errors" || kind == "latency"; };
  for (const Json& episode : member_at(observed, {"diagnosis", "episodes"})) {
    const Json& kind = member_at(episode, {"symptom", "kind"});
    const bool alike =
        kind == symptom["kind"] || (of_requests(kind) && of_requests(symptom["kind"]));
    const bool overlaps = episode["from"] < symptom["to"] && episode["to"] > symptom["from"];
    if (alike && overlaps && episode["of"] == symptom["of"]) return episode;
  }
  return none;
}

std::vector<std::string> harms(const Json& before, const Json& after) {
  std::vector<std::string> all;
  if (const Json& left = member_at(remaining_episode(after), {"symptom"});
      before["symptom"]["kind"] == "errors" && member_at(left, {"kind"}) == "latency") {
    all.push_back(
        fmt::format("leaves requests that take {}", wording::duration(number_at(left, {"value"}))));
  }
  for (const Json& episode : member_at(after, {"diagnosis", "episodes"})) {
    const auto overlaps = [&](const Json& known) {
      return known["from"] <= episode["to"] && known["to"] >= episode["from"];
    };
    const double outage = number_at(episode, {"symptom", "outage"});
    if (outage > 1 &&
        std::ranges::none_of(member_at(before, {"diagnosis", "episodes"}), overlaps)) {
      all.push_back(fmt::format("has an outage of {} at another time", wording::duration(outage)));
      break;
    }
  }
  Json known = before["harms"];
  bool was_violated = false;
  bool has_new_risk = false;
  for (const auto& [name, was] : known.items()) {
    const Json& why = member_at(after, {"harms", name, "why"});
    was_violated |= can_pass_by_luck(name) && was["value"] == 1;
    has_new_risk |= !was.contains("why") && !why.is_null();
    if (member_at(was, {"why"}) != why) was["high"] = 0;  // a new reason is worth telling
  }
  for (const auto& [name, was] : known.items()) {
    if (was_violated && !has_new_risk && can_pass_by_luck(name)) was["high"] = 1;
  }
  for (const WorseHarm& harm : worse_harms(known, after["harms"])) {
    if (harm.kind == "cost") continue;  // every remedy has its "cost_change"
    all.push_back((known[harm.name].contains("why") ? "still " : "") + harm.text);
  }
  return all;
}

std::string quantity_text(const Json& value, const Json& unit) {
  if (!value.is_number()) return "not measured";
  const auto number = value.get<double>();
  if (unit == "duration") return wording::duration(number);
  return unit == "fraction" ? wording::percent(number) : wording::number(number);
}

}  // namespace faultline::explain
