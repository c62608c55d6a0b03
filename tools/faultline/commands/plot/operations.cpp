#include "tools/faultline/commands/plot/operations.hpp"

#include <algorithm>
#include <cmath>

#include "sim/check/consistency/staleness.hpp"
#include "sim/run/history_queries.hpp"
#include "sim/run/metrics/own_writes.hpp"

namespace faultline::plot {
namespace {

/// The operations of one group in one interval.
struct OperationBin {
  OutcomeCounts counts;
  LatencyCollector latencies{true};
  StalenessTally staleness;
  StalenessTally read_backs;
  std::uint64_t rolled_back = 0;
  std::uint64_t discarded = 0;

  /// Counts are divided by `per`, and rates by `length`.
  std::map<std::string, std::optional<double>> metrics(double per, double length) {
    const LatencySummary latency = summarise(latencies.take());
    const auto known = [&](double value) {
      return latency.count > 0 ? std::optional(value) : std::nullopt;
    };
    const auto count = [&](std::uint64_t number) { return static_cast<double>(number) / per; };
    return {{"operations", count(counts.operations)},
            {"ok", count(counts.ok)},
            {"degraded", count(counts.degraded)},
            {"failed", count(counts.failed)},
            {"unknown", count(counts.unknown)},
            {"goodput", static_cast<double>(counts.answered()) / length},
            {"availability", counts.availability()},
            {"served_fraction", counts.served_fraction()},
            {"degraded_fraction", counts.by_operation(counts.degraded)},
            {"attempts", counts.by_operation(counts.attempts)},
            {"latency.mean", known(latency.mean)},
            {"latency.p50", known(latency.p50)},
            {"latency.p90", known(latency.p90)},
            {"latency.p99", known(latency.p99)},
            {"latency.p999", known(latency.p999)},
            {"latency.max", known(latency.max)},
            {"stale_fraction", staleness.fraction()},
            {"missed_own_writes", read_backs.fraction()},
            {"lost_writes", count(rolled_back + discarded)},
            {"rolled_back_writes", count(rolled_back)},
            {"discarded_writes", count(discarded)}};
  }
};

/// Numbers spans of time from a microsecond up, with so many steps to each power of ten.
int logarithmic_step(Duration span, double steps) {
  return static_cast<int>(std::lround(steps * std::log10(std::max(seconds(span), 1e-6))));
}

std::uint16_t workload_named(const RunHistory& history, const std::string& name) {
  return static_cast<std::uint16_t>(std::ranges::find(history.workloads, name) -
                                    history.workloads.begin());
}

}  // namespace

bool is_metric_of_operations(const std::string& metric) {
  return OperationBin().metrics(1, 1).contains(metric);
}

SelectedOperations::SelectedOperations(const Run& run, const Analysis& analysis,
                                       const PlotMeasure& measure, std::string series,
                                       std::string phase)
    : run_(run),
      stale_(analysis.stale),
      workload_(workload_named(run.history(), measure.subject)),
      kind_(measure.kind_and_metric().first),
      metric_(measure.kind_and_metric().second),
      series_(std::move(series)),
      phase_(std::move(phase)),
      clients_(run, workload_),
      sides_(series_ == "side" ? sides_of_partitions(run, workload_) : Sides()) {
  for (std::size_t service = 0; service < run.services().size(); ++service) {
    for (const LostWrite& each : run.recorder().losses(service).writes)
      lost_[each.write] = each.how;
  }
}

void SelectedOperations::for_each(const Visitor& visit) const {
  const RunHistory& history = run_.history();
  const std::string all;
  for (OperationId id = 0; id < history.operations.size(); ++id) {
    const Operation each = history.operations[id];
    if (history.origin_of(each.workload) != workload_ ||
        (!kind_.empty() && name_of(each.kind) != kind_))
      continue;
    const auto phase =
        faultline::phase_of(run_.phases(), each, clients_.late(), clients_.harmless());
    if (!phase || (phase_ != "all" && run_.phases()[*phase].name != phase_)) continue;
    if (sides_.names.empty()) {
      visit(id, each, series_ == "region" ? history.regions[each.region] : all);
    } else if (each.workload == workload_) {
      visit(id, each, sides_.names[sides_.of(each)]);
    }
  }
}

Json SelectedOperations::values(bool over_time) const {
  std::map<OperationId, bool> read_backs;
  if (metric_ == "missed_own_writes")
    for_each_read_back(run_.history(), workload_,
                       [&](OperationId id, bool missed) { read_backs[id] = missed; });
  const Duration end = run_.scenario().duration;
  const Duration step = over_time ? run_.interval() : end;
  std::map<std::string, std::map<Duration, OperationBin>> groups;
  for_each([&](OperationId id, const Operation& each, const std::string& group) {
    OperationBin& bin = groups[group][(each.intended - Time{}) / step * step];
    if (is_request(each)) bin.counts.count(each, clients_.deadline());
    if (is_request(each) && each.answered()) bin.latencies.add(each.latency());
    if (answered_read(each)) ++bin.staleness.reads;
    if (is_stale(id)) ++bin.staleness.stale;
    if (const auto found = read_backs.find(id); found != read_backs.end()) {
      ++bin.read_backs.reads;
      if (found->second) ++bin.read_backs.stale;
    }
    if (const auto found = lost_.find(id); found != lost_.end())
      ++(found->second == Loss::discarded ? bin.discarded : bin.rolled_back);
  });
  Duration of_phase{0};
  for (const Phase& phase : run_.phases()) {
    if (phase_ == "all" || phase.name == phase_) of_phase += phase.to - phase.from;
  }
  Json json = Json::object();
  for (auto& [group, bins] : groups) {
    Json& list = json[group] = Json::array();
    for (Duration from{0}; from < end; from += step) {
      if (over_time && from < run_.scenario().warmup) continue;
      const double length = seconds(over_time ? std::min(step, end - from) : of_phase);
      if (const auto value = bins[from].metrics(over_time ? length : 1, length).at(metric_))
        list.push_back({seconds(from), *value});
    }
  }
  return json;
}

Json SelectedOperations::distribution() const {
  std::map<OperationId, Duration> ages;
  for (const auto& [service, workloads] : run_.workloads_by_keeper()) {
    if (metric_ != "staleness" || run_.large() || stale_.empty()) break;
    for (const ReadStaleness& each : measure_staleness(run_.history().in_memory(), workloads)) {
      if (is_stale(each.read)) ages[each.read] = each.behind;
    }
  }
  constexpr double steps = 500;
  std::map<std::string, std::map<int, std::uint64_t>> groups;
  for_each([&](OperationId id, const Operation& each, const std::string& group) {
    auto& counts = groups[group];
    if (ages.contains(id)) ++counts[logarithmic_step(ages[id], steps)];
    if (metric_ != "staleness" && is_request(each) && each.answered())
      ++counts[logarithmic_step(each.latency(), steps)];
  });
  Json json = Json::object();
  for (const auto& [group, counts] : groups) {
    Json& list = json[group] = Json::array();
    for (const auto& [step, count] : counts) list.push_back({std::pow(10, step / steps), count});
  }
  return json;
}

Json SelectedOperations::freshness() const {
  const RunHistory& history = run_.history();
  const auto stored_key = [&](const Operation& each) {
    return std::pair(keeper_of(run_.scenario(), history, each), each.key);
  };
  std::map<decltype(stored_key({})), std::map<Time, OperationId>> writes;  // by acknowledgement
  for (OperationId id = 0; id < history.operations.size(); ++id) {
    const Operation each = history.operations[id];
    if (each.writes() && each.outcome == Outcome::ok && stored_key(each).first)
      writes[stored_key(each)][each.completed] = id;
  }
  constexpr double steps = 40;
  std::map<std::string, std::map<int, StalenessTally>> groups;
  for_each([&](OperationId id, const Operation& read, const std::string& group) {
    if (!answered_read(read)) return;
    const auto& of_key = writes[stored_key(read)];
    const auto next = of_key.upper_bound(read.invoked);
    if (next == of_key.begin()) return;
    const Operation write = history.operations[std::prev(next)->second];
    StalenessTally& tally = groups[group][logarithmic_step(read.invoked - write.completed, steps)];
    ++tally.reads;
    if (is_stale(id) && misses_write(history, read, write)) ++tally.stale;
  });
  Json json = Json::object();
  for (const auto& [group, tallies] : groups) {
    for (const auto& [step, each] : tallies)
      json[group].push_back({std::pow(10, step / steps), each.reads - each.stale, each.reads});
  }
  return json;
}

Json SelectedOperations::scatter() const {
  constexpr double columns = 240;
  constexpr double rows_per_decade = 24;
  const auto outcome_of = [&](OperationId id, const Operation& each) -> std::string_view {
    if (lost_.contains(id)) return "lost write";
    if (is_stale(id)) return "stale read";
    if (each.answered()) return "ok";
    if (was_served(each)) return "aborted";
    return each.outcome == Outcome::failed && each.error != Error::timeout ? "failed" : "timed out";
  };
  struct Spot {
    std::uint64_t count = 0;
    Time at{};
    Duration latency{};
  };
  RandomStream random(run_.scenario().seed, "scatter");
  std::map<std::string, std::map<std::tuple<int, int, std::string_view>, Spot>> groups;
  for_each([&](OperationId id, const Operation& each, const std::string& group) {
    if (!is_request(each)) return;
    const Duration latency = std::min(each.completed, run_.end()) - each.intended;
    const auto column =
        static_cast<int>(columns * seconds(each.intended) / seconds(run_.scenario().duration));
    Spot& spot =
        groups[group][{column, logarithmic_step(latency, rows_per_decade), outcome_of(id, each)}];
    if (random.chance(1 / static_cast<double>(++spot.count)))
      spot = {spot.count, each.intended, latency};
  });
  Json json = Json::object();
  for (const auto& [group, spots] : groups) {
    for (const auto& [place, spot] : spots)
      json[group].push_back({{"x", seconds(spot.at)},
                             {"value", seconds(spot.latency)},
                             {"outcome", std::string(std::get<2>(place))}});
  }
  return json;
}

}  // namespace faultline::plot
