#include "sim/experiment/explain/observation.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdint>
#include <utility>

#include <fmt/format.h>

#include "sim/experiment/attribution/attribution.hpp"
#include "sim/experiment/jobs/watchdog.hpp"
#include "sim/record/record_json.hpp"
#include "sim/run/metrics/counts.hpp"
#include "sim/run/result/result.hpp"
#include "sim/run/wording.hpp"
#include "sim/summary/guesses.hpp"
#include "sim/summary/read.hpp"
#include "sim/summary/run_harms.hpp"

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
  // The p99 of all requests may come from a kind or a region that is always slower.
  if (kind == Kind::latency)
    std::tie(symptom.kinds, symptom.regions) = std::tie(own.kinds, own.regions);
  return symptom;
}

/// The affected requests that were in flight during the episode.
CountScope scope_of(const Indicator& symptom, const RunHistory& history) {
  const auto workload =
      std::ranges::find(history.workloads, symptom.of) - history.workloads.begin();
  const Time from{from_seconds(symptom.from)};
  const auto is_affected = [&, workload, from](const Operation& each) {
    const auto includes = [](const Names& names, std::string_view name) {
      return names.empty() || std::ranges::contains(names, name);
    };
    return each.workload == workload && each.completed >= from &&
           includes(symptom.kinds, name_of(each.kind)) &&
           includes(symptom.regions, history.regions[each.region]);
  };
  return {.to = Time{from_seconds(symptom.to) + Duration{1}}, .includes = is_affected};
}

void set_availability(Indicator& symptom, const HistoryCounter& counter, const CountScope& scope) {
  constexpr std::uint64_t min_requests = 20;
  const auto kind_of = [](const Operation& each) { return static_cast<std::size_t>(each.kind); };
  symptom.value = counter.count(scope).availability().value_or(Measured::unknown);
  symptom.by_kind.clear();
  for (const auto& [kind, totals] : counter.count_by(scope, kind_of)) {
    if (totals.operations >= min_requests)
      symptom.by_kind[std::string(name_of(static_cast<OperationKind>(kind)))] =
          totals.availability().value_or(0);
  }
}

/// Stalls that are far apart may hold less than a hundredth of the requests, so the tail that first
/// reaches `slow` becomes the metric.
void set_latency(Indicator& symptom, const RequestTally& totals, Measured slow) {
  symptom.failed = 1 - totals.success_fraction().value_or(Measured::unknown);
  const Latencies latencies = totals.latencies();
  for (const Tail& tail : tails) {
    if (!slow.known() && symptom.metric != tail.metric) continue;
    symptom.metric = tail.metric;
    symptom.label = tail.label;
    symptom.value =
        latencies.empty() ? Measured::unknown : seconds(quantile(latencies, tail.quantile));
    if (symptom.value >= slow) break;
  }
}

/// Sets the indicator's series and value. The value is the peak lag, or the mean over requests.
void follow_series(const Run& run, const Series& series, Indicator& symptom) {
  const bool lag = symptom.kind == Kind::lag;
  const std::string metric = symptom.kind == Kind::latency ? "latency_p99" : symptom.metric;
  const double interval = seconds(run.interval());
  symptom.series.clear();
  double goodput = 0;  // Its row comes first among a workload's rows of an interval.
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

/// Returns the lost writes, the other counts of harms_of(), and then harmless counts that have
/// cures. Their metrics are the names that cures list under "for".
std::vector<Indicator> measure_counts(const Summary& run) {
  std::vector<Indicator> all{{.label = "lost writes", .value = run.losses_found()}};
  const auto add = [&](const std::string& metric, const std::string& label, const std::string& of,
                       Measured value, bool matters = true, const char* unit = "none",
                       std::optional<Measured> min_value = {}) {
    Indicator count{Kind::count, of, metric, label, unit, run.warmup, run.duration, value};
    count.count = label + " of " + of;
    count.min_value = min_value;
    count.is_harm = matters && value > min_value.value_or(0);
    all.push_back(std::move(count));
  };
  for (const summary::RunHarm& each : harms_of(run)) {
    const std::string& reason = each.cause.reason;
    if (!each.quantity.of.empty() &&
        (reason == "loss" || reason == "isolation" || reason == "monitor"))
      add(each.harm, summary::harm_name(each.harm), each.quantity.of, each.value);
  }
  const Diagnosis& diagnosis = run.diagnosis;
  const std::string trigger = diagnosis.episodes.empty() ? "" : diagnosis.episodes[0].trigger.kind;
  const bool none_died = std::ranges::contains(Names{"pause", "slow", "link", "disk"}, trigger);
  for (const auto& each : run.workloads) {
    add("inverted_reads", "inverted reads", each.name, each.all().numbers("inverted_reads"),
        each.all().stale_reads == 0);
  }
  for (const auto& each : run.services) {
    const auto& total = each.all().numbers;
    const summary::Sharding& shards = diagnosis.sharding[each.name];
    add("late_writes", "late writes", each.name, total("late_writes").value_or(0));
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
  } else if (symptom.kind != Kind::count) {
    const HistoryCounter counter(run, analysis);
    const CountScope scope = scope_of(symptom, run.history());
    if (symptom.kind == Kind::errors) {
      set_availability(symptom, counter, scope);
    } else {
      set_latency(symptom, counter.count(scope),
                  tested ? Measured::unknown : 0.9 * episodes[0].symptom.value);
    }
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
  // The median depends on which clients a fault affects, so it is measured before the fault.
  for (const summary::Harm& usual : measure_harms(seen.run, "before")) {
    if (usual.harm == "latency.p50") seen.harms.add(usual);
  }
  return seen;
}

const Indicator& Observation::count(const std::string& name) const {
  const auto found = std::ranges::find(counts, name, &Indicator::count);
  static const Indicator none{.value = 0};
  return found == counts.end() ? none : *found;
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
