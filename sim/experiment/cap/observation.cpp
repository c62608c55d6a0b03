#include "sim/experiment/cap/observation.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "sim/experiment/jobs/watchdog.hpp"
#include "sim/record/record_json.hpp"
#include "sim/run/history_queries.hpp"
#include "sim/run/metrics/counts.hpp"
#include "sim/run/result/result.hpp"
#include "sim/scenario/schema/parameter_roles.hpp"
#include "sim/summary/look_up.hpp"
#include "sim/summary/read.hpp"

namespace faultline::cap {
namespace {

/// The endpoints of applications that use the store, and whether they write to it.
std::map<OperationKind, bool> endpoints_using(const RunHistory& history, std::uint32_t store) {
  std::map<std::uint32_t, Operation> latest;  // by session
  std::set<std::uint32_t> unsure;
  std::map<OperationKind, bool> found;
  for (const Operation& each : history.operations) {
    if (each.workload < history.scenario_workloads()) {
      latest[each.session] = each;
    } else if (const auto& from = history.derived[each.workload - history.scenario_workloads()];
               from.store == store && from.origin && latest.contains(each.session)) {
      const Operation& request = latest[each.session];
      // After a failure, a session's calls may overlap its next request.
      if (!request.answered()) unsure.insert(each.session);
      if (!unsure.contains(each.session) && each.invoked <= request.completed)
        found[request.kind] |= changes_data(each.kind);
    }
  }
  return found;
}

/// Averages over all workloads, since the seed decides which of them are partitioned.
summary::Harms mean_harms(const summary::Summary& run) {
  summary::Harms means;
  std::map<std::string, double> counts;
  for (summary::Harm harm : summary::measure_harms(run)) {
    harm.name = harm.pooled_name;
    const double count = ++counts[harm.name];
    for (const auto part : {&summary::Harm::value, &summary::Harm::low, &summary::Harm::high}) {
      const double mean = means[harm.name].*part;
      if (count > 1) harm.*part = mean + (harm.*part - mean) / count;
    }
    means.add(std::move(harm));
  }
  return means;
}

class StoreObservation {
 public:
  StoreObservation(const TestedStore& store, const Scenario& scenario)
      : store_(store),
        watched_(scenario),
        run_(watched_.simulate()),
        analysis_(analyse(run_)),
        summary_(summary::read_summary(analysis_.result)),
        counter_(run_, analysis_),
        endpoints_(endpoints_using(run_.history(), store.position())) {}

  Calm calm() const {
    const Phase& first = run_.phases().front();
    const PartitionTiming undisturbed{seconds(first.from), seconds(first.to - first.from)};
    const auto site_of = [&](const Operation& each) {
      return store_.site_of_workload[each.workload];
    };
    Calm calm;
    observe_consistency(calm, first.to);
    for (const bool writes : {false, true}) {
      auto by_site = counter_.count_by(during(undisturbed, requests(writes)), site_of);
      std::erase_if(by_site, [](const auto& site) { return site.second.answered() == 0; });
      double mean = 0;
      for (const auto& [site, totals] : by_site)
        mean += seconds(quantile(totals.latencies(), 0.5)) / static_cast<double>(by_site.size());
      if (!by_site.empty()) (writes ? calm.write_latency : calm.read_latency) = mean;
    }
    calm.replicas =
        static_cast<double>(run_.services()[store_.position()]->replica_nodes(0).size());
    calm.availability = share_served(during(undisturbed, requests()));
    return calm;
  }

  Row partitioned(const NetworkPartition& partition, const PartitionTiming& timing) const {
    Row row;
    row.name = partition.name;
    row.full = partition.full;
    row.from = timing.at;
    row.to = timing.at + timing.length;
    row.duration = seconds(run_.scenario().duration);
    row.availability = share_served(during(timing, requests()));
    for (const ClientSide& side : partition.sides) row.sides.push_back(side_of(side, timing));
    observe_consistency(row, never);
    row.not_recovered = not_recovered(timing);
    row.failed_over = summary_.services[store_.service].all().numbers("leader_changes") > 0;
    const Json& healings =
        member_at(analysis_.result, {"services", store_.service, "convergence", "after"});
    row.converged_after = healings.empty() ? 0 : number_at(healings.front(), {"converged_after"});
    return row;
  }

 private:
  bool is_of_store(const Operation& each) const {
    return keeper_of(run_.scenario(), run_.history(), each) == store_.position();
  }

  bool is_on(const ClientSide& side, const Operation& each) const {
    const auto origin = run_.history().origin_of(each.workload);
    return origin && std::ranges::contains(side.sites, store_.site_of_workload[*origin]);
  }

  /// The requests that use the store: all of them, or the reads or the writes, or those of a side.
  CountScope requests(std::optional<bool> writes = {}, const ClientSide* side = nullptr) const {
    return {.includes = [this, writes, side](const Operation& each) {
      const auto endpoint = endpoints_.find(each.kind);
      if (endpoint == endpoints_.end() && is_custom(each.kind) && !endpoints_.empty()) return false;
      const bool is_write =
          endpoint != endpoints_.end() ? endpoint->second : changes_data(each.kind);
      return counter_.is_request(each) && writes.value_or(is_write) == is_write &&
             (side == nullptr || is_on(*side, each));
    }};
  }

  double share_served(const CountScope& scope) const {
    return counter_.count(scope).availability().value_or(0);
  }

  /// Leaves out the last requests, which may be answered after the partition has healed.
  CountScope during(const PartitionTiming& timing, const CountScope& whose) const {
    double longest = 0;
    for (const WorkloadSettings& each : run_.scenario().workloads)
      longest = std::max(longest, seconds(each.timeout) * static_cast<double>(each.retry.attempts));
    const Time healed{from_seconds(timing.at + timing.length)};
    return {Time{from_seconds(timing.at)},
            healed - from_seconds(std::min(longest, timing.length / 8)), whose.includes, healed};
  }

  /// The last quarter of a partition is its steady state.
  Access access_of(const CountScope& scope) const {
    Access access;
    const RequestTally all = counter_.count(scope);
    if (all.operations == 0) return access;
    const Time last = std::max(all.last_served, all.last_unserved);
    access.availability = all.availability().value_or(0);
    access.steady = share_served(scope.between(last - (last - scope.from) / 4, scope.to));
    if (access.steady > 0 && access.steady < 1) return access;
    const bool serves = access.steady == 1;
    const Time changed = std::max(scope.from, serves ? all.last_unserved : all.last_served);
    // A store that holds requests was still down when the last late one passed its deadline.
    (serves ? access.after : access.until) =
        seconds(changed - scope.from + (serves ? all.last_held : Duration{0}));
    if (seconds(changed - scope.from) >= min_interruption)
      access.until_then = share_served(scope.between(scope.from, changed + Duration{1}));
    return access;
  }

  /// "reads" and "writes", if they were served before the partition, and mostly not at the end.
  std::vector<std::string> not_recovered(const PartitionTiming& timing) const {
    const Time last{run_.scenario().duration - std::chrono::seconds(5)};
    std::vector<std::string> kinds;
    for (const bool writes : {false, true}) {
      const double before = share_served(requests(writes).between(
          Time{from_seconds(timing.at / 2)}, Time{from_seconds(timing.at - 1)}));
      const auto after = counter_.count(requests(writes).between(last, never)).availability();
      if (after && *after < before / 2) kinds.emplace_back(writes ? "writes" : "reads");
    }
    return kinds;
  }

  Side side_of(const ClientSide& clients, const PartitionTiming& timing) const {
    constexpr std::size_t bins = 60;
    const auto bin_of = [&](const Operation& each) {
      return std::min(static_cast<std::size_t>(seconds(each.intended) /
                                               seconds(run_.scenario().duration) * bins),
                      bins - 1);
    };
    Side side;
    side.name = clients.name;
    for (std::size_t i = 0; i < store_.site_of_workload.size(); ++i) {
      if (std::ranges::contains(clients.sites, store_.site_of_workload[i]))
        side.workloads.push_back(run_.scenario().workloads[i].name);
    }
    const auto is_stored = [&](const Operation& each) {
      return is_on(clients, each) && is_of_store(each);
    };
    auto stored = counter_.count_by({.includes = is_stored}, bin_of);
    for (const bool writes : {false, true}) {
      Access& access = writes ? side.writes : side.reads;
      access = access_of(during(timing, requests(writes, &clients)));
      auto sent = counter_.count_by(requests(writes, &clients), bin_of);
      for (std::size_t i = 0; i < bins; ++i) {
        const std::uint64_t wrong =
            std::min(sent[i].served, writes ? stored[i].rolled_back + stored[i].discarded
                                            : stored[i].staleness.stale);
        access.timeline["served"].emplace_back(static_cast<double>(sent[i].served - wrong));
        access.timeline["refused"].emplace_back(static_cast<double>(sent[i].unserved()));
        access.timeline[writes ? "lost" : "stale"].emplace_back(static_cast<double>(wrong));
      }
    }
    for (const summary::Episode& each : summary_.diagnosis.episodes) {
      if (std::ranges::contains(side.workloads, each.of) && !each.reasons.empty())
        side.cause.push_back({each.reasons, each.filled});
    }
    return side;
  }

  /// Reads count from the end of the warm-up.
  void observe_consistency(Observed& seen, Time until) const {
    const auto is_stored = [&](const Operation& each) { return is_of_store(each); };
    const StalenessTally reads =
        counter_.count({run_.phases().front().from, until, is_stored}).staleness;
    const summary::Service& service = summary_.services[store_.service];
    seen.reads = static_cast<double>(reads.reads);
    if (reads.reads > 0) seen.stale_reads = static_cast<double>(reads.stale);
    seen.lost_writes = service.all().lost_writes;
    seen.rolled_back_writes = service.all().rolled_back_writes;
    seen.discarded_writes = service.all().discarded_writes;
    seen.dirty_reads = service.dirty_reads.value_or(0);
    seen.harms = mean_harms(summary_);
    seen.guaranteed = service.guaranteed;
    seen.writes_lost_by = service.writes_lost_by;
    seen.guarantee_assumes = service.guarantee_assumes;
    const auto note_cache = [&](const summary::StaleSource& source) {
      if (reads.stale > 0 && source.source == StaleKind::cache) seen.stale_cache = source.of;
    };
    for (const auto& [workload, source] : summary_.diagnosis.stale) note_cache(source);
    for (const summary::Episode& each : summary_.diagnosis.episodes) {
      if (each.stale) note_cache(*each.stale);
    }
    if (seen.has_lost()) seen.loss_cause = summary_.diagnosis.losses(store_.service);
    seen.verdicts = summary::read_record<std::vector<Observed::Level>>(
        member_at(analysis_.result, {"consistency", store_.service, "levels"}));
    // Some bound of staleness always holds.
    std::erase_if(seen.verdicts,
                  [](const auto& each) { return each.level == "bounded_staleness"; });
    if (!is_broker(*run_.scenario().services[store_.position()].model)) return;
    seen.lost_writes = seen.rolled_back_writes = service.all().numbers("lost_records");
    seen.discarded_writes = 0;
    seen.verdicts = {{"durability", summary_.checks["no_lost_records"].verdict}};
    if (seen.has_lost() && service.all().numbers("leader_elections") > 0)
      seen.loss_cause = {LossKind::failover, service.record_loss_risk};
  }

  const TestedStore& store_;
  WatchedRun watched_;
  const Run& run_;
  Analysis analysis_;
  summary::Summary summary_;
  HistoryCounter counter_;
  std::map<OperationKind, bool> endpoints_;
};

}  // namespace

Measured observe_leader(const TestedStore& store, const Scenario& scenario) {
  // Every broker of a log leads some of its partitions.
  const ServiceSettings& own = scenario.services[store.position()];
  const ParameterValue partitions = value_in_role(own, ParameterInfo::Role::partitions);
  if (partitions != ParameterValue() && partitions != ParameterValue(std::int64_t{1}))
    return Measured::unknown;
  WatchedRun watched(scenario);
  const Service& service = *watched.simulate().services()[store.position()];
  std::vector<std::size_t> leaders;
  for (std::size_t i = 0; i < service.size(); ++i) {
    if (service.up(i) && service.node(i)->gauges().leads) leaders.push_back(i);
  }
  return leaders.size() == 1 ? static_cast<double>(leaders.front()) : Measured::unknown;
}

Calm observe_calm(const TestedStore& store, const Scenario& scenario) {
  return StoreObservation(store, scenario).calm();
}

Row observe_partition(const TestedStore& store, const Scenario& scenario,
                      const NetworkPartition& partition, const PartitionTiming& timing) {
  return StoreObservation(store, scenario).partitioned(partition, timing);
}

}  // namespace faultline::cap
