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
#include "sim/experiment/jobs/watchdog.hpp"
#include "sim/run/metrics/tally.hpp"
#include "sim/run/result/result.hpp"
#include "sim/run/wording.hpp"
#include "sim/summary/guesses.hpp"
#include "sim/summary/read.hpp"
#include "sim/summary/record_json.hpp"

namespace faultline::explain {
namespace {

using Kind = Indicator::Kind;

struct Tail {
  const char *metric, *label;
  double quantile;
};
constexpr std::array tails{Tail{"latency.p99", "p99 latency", 0.99},
                           Tail{"latency.p999", "p99.9 latency", 0.999},
                           Tail{"latency.max", "maximum latency", 1}};

Indicator symptom_of(const Episode& episode) {
  const summary::Symptom& own = episode.symptom;
  const auto kind = static_cast<Kind>(own.kind);
  const double usual = std::fmax(0, own.usual);
  Indicator symptom{kind, episode.of, own.metric, own.metric, "duration", episode.from, episode.to};
  symptom.usual = kind == Kind::errors ? 1 - usual : usual;
  if (kind == Kind::errors || kind == Kind::staleness) symptom.unit = "fraction";
  // The p99 of all requests may be that of a kind or a region that is always slower.
  if (kind == Kind::latency)
    std::tie(symptom.kinds, symptom.regions) = std::tie(own.kinds, own.regions);
  return symptom;
}

/// Measures the requests that were in flight during the episode. Stalls that are far apart may
/// hold less than a hundredth of them, so the tail that first reaches `slow` becomes the metric.
void measure_requests(const RunHistory& history, Duration deadline, Measured slow,
                      Indicator& symptom) {
  const auto workload =
      std::ranges::find(history.workloads, symptom.of) - history.workloads.begin();
  const Time from{from_seconds(symptom.from)};
  const Time to{from_seconds(symptom.to)};
  const auto includes = [](const Names& names, std::string_view name) {
    return names.empty() || std::find(names.begin(), names.end(), name) != names.end();
  };
  double all = 0;
  double served = 0;
  double answered = 0;
  std::map<OperationKind, std::pair<double, double>> kinds;  // all, and those served
  LatencyCollector collector(history.large());
  for (const Operation& operation : history.operations) {
    if (operation.workload != workload || operation.part) continue;
    if (operation.completed < from || operation.intended > to) continue;
    if (!includes(symptom.kinds, name_of(operation.kind)) ||
        !includes(symptom.regions, history.regions[operation.region])) {
      continue;
    }
    ++all;
    auto& [of_kind, served_of_kind] = kinds[operation.kind];
    ++of_kind;
    if (is_served(operation, deadline)) {
      ++served;
      ++served_of_kind;
    }
    if (!operation.answered()) continue;
    ++answered;
    collector.add(operation.latency());
  }
  symptom.value = served / all;
  if (symptom.kind == Kind::errors) {
    constexpr double min_requests = 20;
    symptom.by_kind.clear();
    for (const auto& [kind, count] : kinds) {
      if (count.first >= min_requests)
        symptom.by_kind[std::string(name_of(kind))] = count.second / count.first;
    }
    return;
  }
  symptom.failed = 1 - answered / all;
  const Latencies latencies = collector.take();
  for (const Tail& tail : tails) {
    if (!slow.known() && symptom.metric != tail.metric) continue;
    symptom.metric = tail.metric;
    symptom.label = tail.label;
    symptom.value =
        latencies.empty() ? Measured::unknown : seconds(quantile(latencies, tail.quantile));
    if (symptom.value >= slow) break;
  }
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

/// Sets the symptom's series, and as its value the peak of lag, or else the mean over requests.
void follow_series(const Run& run, const Series& series, Indicator& symptom) {
  const bool lag = symptom.kind == Kind::lag;
  const std::string metric = symptom.kind == Kind::latency ? "latency_p99" : symptom.metric;
  const double interval = seconds(run.interval());
  symptom.series.clear();
  double goodput = 0;  // a workload's row of it comes first in each interval
  double peak = Measured::unknown;
  double sum = 0;
  double weight = 0;
  for (const SeriesRow& row : series) {
    if (row.name != symptom.of || row.scope != (lag ? "service" : "workload")) continue;
    if (row.metric == "goodput") goodput = row.value;
    if (row.metric != metric) continue;
    const double at = seconds(row.at);
    symptom.series.push_back({at + interval / 2, row.value});
    if (at + interval <= symptom.from || at >= symptom.to) continue;
    peak = std::fmax(peak, row.value);
    sum += goodput * row.value;
    weight += goodput;
  }
  symptom.value = lag ? peak : sum / weight;
}

/// Their metrics are the names that cures list under "for".
std::vector<Indicator> measure_counts(const Summary& run) {
  std::vector<Indicator> all{
      {.label = "lost writes", .value = run.total("lost_writes") + run.total("lost_records")}};
  const auto add = [&](const char* metric, const std::string& label, const std::string& of,
                       Measured value, bool matters, const char* unit = "none",
                       std::optional<Measured> min_value = {}) {
    Indicator count{Kind::count, of, metric, label, unit, run.warmup, run.duration, value};
    count.count = label + " of " + of;
    count.min_value = min_value;
    count.is_harm = matters && value > min_value.value_or(0);
    if (value.known()) all.push_back(std::move(count));
  };
  const Diagnosis& diagnosis = run.diagnosis;
  const std::string trigger = diagnosis.episodes.empty() ? "" : diagnosis.episodes[0].trigger.kind;
  const bool none_died = std::ranges::count(Names{"pause", "slow", "link", "disk"}, trigger) > 0;
  for (const auto& each : run.workloads)
    add("lost_updates", "lost updates", each.name, each.all().lost_updates, true);
  for (const auto& each : run.services) {
    const auto& total = each.all().numbers;
    const summary::Sharding& shards = diagnosis.sharding[each.name];
    add("missed_records", "missed records", each.name, total("lost_records"),
        !each.consumes.empty());
    add("duplicate_effects", "duplicate effects", each.name, total("duplicate_effects"), true);
    if (!shards.reshardings.empty())
      add("keys_moved", "moved keys", each.name, shards.reshardings[0].moved, true, "fraction");
    add("leader_changes", "leader changes", each.name,
        total("leader_changes") - each.phases["before"].numbers("leader_changes").value_or(0),
        none_died);
    add("uneven", "busiest node's request rate", each.name, each.all().request_rate_max,
        shards.hot_shard.has_value(), "none", 0);
  }
  for (const auto& each : run.workloads)
    add("tail_latency", "p99 latency", each.name, each.all().latency.p99, true, "duration", 0.05);
  return all;
}

}  // namespace

std::size_t episode_to_test(const std::vector<Episode>& episodes) {
  for (std::size_t i = 0;
       i < episodes.size() && episodes[0].stale && episodes[0].trigger.kind.empty(); ++i) {
    if (episodes[i].stale && episodes[i].trigger.kind == "crash") return i;
  }
  return 0;
}

Json observe(const Scenario& scenario, const std::optional<Indicator>& tested) {
  const auto attributor = tested ? nullptr : make_attributor(scenario);
  WatchedRun watched(scenario);
  const Run& run = watched.simulate();
  Analysis analysis = analyse(run, attributor.get());
  add_guesses(analysis.result, run.scenario());
  const Summary shown = summary::read_summary(analysis.result);
  const std::vector<Episode>& episodes = shown.diagnosis.episodes;
  if (!tested && episodes.empty()) return {{"result", analysis.result}, {"symptom", nullptr}};
  Indicator symptom = tested ? *tested : symptom_of(episodes[episode_to_test(episodes)]);
  follow_series(run, analysis.series, symptom);
  if (symptom.kind == Kind::loss) {
    symptom.value = shown.services[symptom.of].all().numbers(symptom.metric);
  } else if (symptom.kind == Kind::lag) {
    symptom.label = "peak lag";
  } else if (symptom.kind == Kind::staleness) {
    symptom.label = "stale read rate";
    if (!symptom.value.known()) follow_series(run, indirect_staleness(run, symptom.of), symptom);
  } else if (symptom.kind != Kind::count) {
    const Measured deadline = shown.workloads[symptom.of].deadline;
    measure_requests(run.history(), deadline.known() ? from_seconds(deadline) : default_deadline,
                     tested ? Measured::unknown : 0.9 * episodes[0].symptom.value, symptom);
  }
  return {{"result", analysis.result}, {"symptom", summary::json_of(symptom)}};
}

Observation read_observation(const Json& observed) {
  Observation seen;
  seen.run = summary::read_summary(observed["result"]);
  seen.symptom = summary::read_record<Indicator>(observed["symptom"]);
  seen.counts = measure_counts(seen.run);
  if (seen.symptom.kind == Kind::count) seen.symptom.value = seen.count(seen.symptom.count).value;
  seen.harms = measure_harms(seen.run);
  // A median of the whole run shifts with who is served during a fault, so it is taken before.
  for (const summary::Harm& usual : measure_harms(seen.run, "before")) {
    if (usual.harm == "latency.p50") seen.harms.add(usual);
  }
  return seen;
}

const Indicator& Observation::count(const std::string& name) const {
  const auto found = std::ranges::find(counts, name, &Indicator::count);
  return found == counts.end() ? summary::nothing<Indicator>() : *found;
}

const Episode* Observation::remaining() const {
  for (const Episode& episode : run.diagnosis.episodes) {
    const auto kind = static_cast<Kind>(episode.symptom.kind);
    // A timeout or a bounded queue turns errors into latency, and back.
    const bool alike = kind == symptom.kind || std::max(kind, symptom.kind) == Kind::latency;
    const bool overlaps = episode.from < symptom.to && episode.to > symptom.from;
    if (alike && overlaps && episode.of == symptom.of) return &episode;
  }
  return nullptr;
}

std::string measurement_problem(const Indicator& before, const Indicator& after) {
  // Latency is that of answered requests, so it falls if the slow ones fail instead.
  if (after.failed > 1.25 * before.failed + 0.01 || after.failed == 1) {
    return fmt::format("in its run {} of the requests failed, which {} leaves out",
                       wording::percent(after.failed), before.label);
  }
  if (std::isfinite(effect_on(before, after))) return "";
  return fmt::format("in its run, {} could not be measured", before.label);
}

double effect_on(const Indicator& before, const Indicator& after) {
  constexpr double max_loss = 0.1;
  for (const auto& [kind, served] : before.by_kind) {
    if (served - after.by_kind(kind) > max_loss) return after.by_kind(kind) - served;
  }
  const double ideal = before.kind == Kind::errors ? 1 : 0;
  const double was = std::abs(before.value - ideal);
  const double is = std::abs(after.value - ideal);
  const double usual = std::min(std::abs(before.usual - ideal), was / 2);
  return std::min((was - is) / (was - usual), 1.0);
}

}  // namespace faultline::explain
