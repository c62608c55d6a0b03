#include "sim/experiment/cap/observation.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "sim/experiment/jobs/watchdog.hpp"
#include "sim/run/history_queries.hpp"
#include "sim/run/metrics/tally.hpp"
#include "sim/run/result/result.hpp"
#include "sim/summary/look_up.hpp"
#include "sim/summary/read.hpp"
#include "sim/summary/record_json.hpp"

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

struct ClientRequest {
  double at;
  double latency;
  std::size_t site;
  bool writes;
  bool served;
  double missed_deadline = 0;  ///< if it was answered, but too late
};

double share_served(const std::vector<ClientRequest>& requests, double from) {
  const auto first = std::ranges::lower_bound(requests, from, {}, &ClientRequest::at);
  const auto served = std::ranges::count(first, requests.end(), true, &ClientRequest::served);
  return static_cast<double>(served) /
         static_cast<double>(std::max<std::ptrdiff_t>(requests.end() - first, 1));
}

/// Of requests during a partition, in order. Its last quarter is its steady state.
Access access_of(const std::vector<ClientRequest>& requests, double began) {
  Access access;
  if (requests.empty()) return access;
  access.availability = share_served(requests, began);
  access.steady = share_served(requests, began + 0.75 * (requests.back().at - began));
  if (access.steady > 0 && access.steady < 1) return access;
  const bool serves = access.steady == 1;
  double changed = 0;
  double held = 0;
  for (const ClientRequest& each : requests) {
    if (each.served == serves) continue;
    changed = each.at - began;
    held = each.missed_deadline;
  }
  // A store that holds requests was still down when the last late one passed its deadline.
  (serves ? access.after : access.until) = changed + held;
  if (changed < min_interruption) return access;
  const auto earlier = std::ranges::upper_bound(requests, began + changed, {}, &ClientRequest::at);
  access.until_then = share_served({requests.begin(), earlier}, began);
  return access;
}

/// With the mean of all workloads, since the seed decides which of them are cut off.
summary::Harms mean_harms(const summary::Summary& run) {
  summary::Harms means;
  std::map<std::string, double> counts;
  for (summary::Harm harm : summary::measure_harms(run)) {
    const std::size_t of = harm.name.rfind(" of ");
    if (of != std::string::npos && run.workloads.contains(harm.name.substr(of + 4)))
      harm.name.resize(of);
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
        summary_(summary::read_summary(analysis_.result)) {
    const RunHistory& history = run_.history();
    const auto endpoints = endpoints_using(history, store.position());
    for (const Operation& each : history.operations) {
      if (each.part || each.workload >= scenario.workloads.size()) continue;
      const auto endpoint = endpoints.find(each.kind);
      if (endpoint == endpoints.end() && is_custom(each.kind) && !endpoints.empty()) continue;
      const summary::Workload& workload =
          summary_.workloads[scenario.workloads[each.workload].name];
      const double deadline = workload.deadline.value_or(seconds(default_deadline));
      const bool served = is_served(each, from_seconds(deadline));
      requests_.push_back({seconds(each.intended), seconds(each.latency()),
                           store.site_of_workload[each.workload],
                           endpoint != endpoints.end() ? endpoint->second : changes_data(each.kind),
                           served, was_served(each) && !served ? deadline : 0});
    }
    std::ranges::stable_sort(requests_, {}, &ClientRequest::at);
    for (OperationId id = 0; id < analysis_.stale.size(); ++id) {
      if (analysis_.stale[id] && is_of_store(history.operations[id])) add_anomaly(id, false);
    }
    for (const LostWrite& lost : run_.recorder().losses(store.position()).writes) {
      if (lost.write != nobody) add_anomaly(lost.write, true);
    }
  }

  Calm calm() const {
    const Phase& first = run_.phases().front();
    const auto undisturbed = during({seconds(first.from), seconds(first.to - first.from)},
                                    [](const ClientRequest&) { return true; });
    Calm calm;
    observe_consistency(calm, first.to);
    for (const bool writes : {false, true}) {
      std::map<std::size_t, std::vector<double>> by_site;
      for (const ClientRequest& each : undisturbed) {
        if (each.writes == writes && each.served) by_site[each.site].push_back(each.latency);
      }
      double mean = 0;
      for (auto& [site, latencies] : by_site) {
        std::ranges::sort(latencies);
        mean += latencies[latencies.size() / 2] / static_cast<double>(by_site.size());
      }
      if (!by_site.empty()) (writes ? calm.write_latency : calm.read_latency) = mean;
    }
    calm.replicas =
        static_cast<double>(run_.services()[store_.position()]->replica_nodes(0).size());
    calm.availability = share_served(undisturbed, 0);
    return calm;
  }

  Row partitioned(const NetworkPartition& partition, const PartitionTiming& timing) const {
    Row row;
    row.name = partition.name;
    row.full = partition.full;
    row.from = timing.at;
    row.to = timing.at + timing.length;
    row.duration = seconds(run_.scenario().duration);
    row.availability = share_served(during(timing, [](const ClientRequest&) { return true; }), 0);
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

  void add_anomaly(OperationId id, bool writes) {
    const Operation operation = run_.history().operations[id];
    if (const auto origin = run_.history().origin_of(operation.workload)) {
      anomalies_.push_back(
          {seconds(operation.intended), 0, store_.site_of_workload[*origin], writes, true});
    }
  }

  /// Without the last requests, which may be answered after it has healed.
  template <class Predicate>
  std::vector<ClientRequest> during(const PartitionTiming& timing, Predicate wanted) const {
    double longest = 0;
    for (const WorkloadSettings& each : run_.scenario().workloads)
      longest = std::max(longest, seconds(each.timeout) * static_cast<double>(each.retry.attempts));
    const double healed = timing.at + timing.length;
    std::vector<ClientRequest> found;
    for (ClientRequest each : requests_) {
      each.served &= each.at + each.latency < healed;
      if (each.at >= timing.at && each.at < healed - std::min(longest, timing.length / 8) &&
          wanted(each))
        found.push_back(each);
    }
    return found;
  }

  /// "reads" and "writes", if they were served before the partition, and mostly not at the end.
  std::vector<std::string> not_recovered(const PartitionTiming& timing) const {
    const double last = seconds(run_.scenario().duration) - 5;
    std::vector<std::string> kinds;
    for (const bool writes : {false, true}) {
      std::vector<ClientRequest> before;
      std::vector<ClientRequest> after;
      for (const ClientRequest& each : requests_) {
        if (each.writes != writes) continue;
        if (each.at < timing.at - 1) before.push_back(each);
        if (each.at >= last) after.push_back(each);
      }
      if (!after.empty() && share_served(after, 0) < share_served(before, timing.at / 2) / 2)
        kinds.emplace_back(writes ? "writes" : "reads");
    }
    return kinds;
  }

  Side side_of(const ClientSide& clients, const PartitionTiming& timing) const {
    constexpr std::size_t bins = 60;
    const auto is_here = [&](std::size_t site) {
      return std::ranges::count(clients.sites, site) > 0;
    };
    const auto bin_of = [&](const ClientRequest& each) {
      return std::min(static_cast<std::size_t>(each.at / seconds(run_.scenario().duration) * bins),
                      bins - 1);
    };
    Side side;
    side.name = clients.name;
    for (std::size_t i = 0; i < store_.site_of_workload.size(); ++i) {
      if (is_here(store_.site_of_workload[i]))
        side.workloads.push_back(run_.scenario().workloads[i].name);
    }
    for (const bool writes : {false, true}) {
      const auto counts = [&](const ClientRequest& each) {
        return each.writes == writes && is_here(each.site);
      };
      Access& access = writes ? side.writes : side.reads;
      access = access_of(during(timing, counts), timing.at);
      std::vector<double> served(bins);
      std::vector<double> refused(bins);
      std::vector<double> wrong(bins);
      for (const ClientRequest& each : requests_) {
        if (counts(each)) ++(each.served ? served : refused)[bin_of(each)];
      }
      for (const ClientRequest& each : anomalies_) {
        if (!counts(each) || served[bin_of(each)] == 0) continue;
        --served[bin_of(each)];
        ++wrong[bin_of(each)];
      }
      access.timeline["served"].assign(served.begin(), served.end());
      access.timeline["refused"].assign(refused.begin(), refused.end());
      access.timeline[writes ? "lost" : "stale"].assign(wrong.begin(), wrong.end());
    }
    for (const summary::Episode& each : summary_.diagnosis.episodes) {
      if (std::ranges::count(side.workloads, each.of) > 0 && !each.reasons.empty())
        side.cause.push_back({each.reasons, each.filled});
    }
    return side;
  }

  /// Reads count from the end of the warm-up.
  void observe_consistency(Observed& seen, Time until) const {
    double reads = 0;
    double stale = 0;
    for (OperationId id = 0; id < run_.history().operations.size(); ++id) {
      const Operation read = run_.history().operations[id];
      if (!answered_read(read) || !is_of_store(read) ||
          read.intended < run_.phases().front().from || read.intended >= until)
        continue;
      ++reads;
      if (id < analysis_.stale.size() && analysis_.stale[id]) ++stale;
    }
    const summary::Service& service = summary_.services[store_.service];
    seen.reads = reads;
    seen.stale_reads = stale;
    seen.lost_writes = service.all().lost_writes;
    seen.rolled_back_writes = service.all().rolled_back_writes;
    seen.discarded_writes = service.all().discarded_writes;
    seen.dirty_reads = service.dirty_reads.value_or(0);
    seen.harms = mean_harms(summary_);
    seen.guaranteed = service.guaranteed;
    const auto note_cache = [&](const summary::StaleSource& source) {
      if (stale > 0 && source.source == "cache") seen.stale_cache = source.of;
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
      seen.loss_cause = {"failover", service.record_loss_risk};
  }

  const TestedStore& store_;
  WatchedRun watched_;
  const Run& run_;
  Analysis analysis_;
  summary::Summary summary_;
  std::vector<ClientRequest> requests_;   ///< the clients' requests, in order
  std::vector<ClientRequest> anomalies_;  ///< stale reads and lost writes
};

}  // namespace

Measured observe_leader(const TestedStore& store, const Scenario& scenario) {
  // Every broker of a log leads some of its partitions.
  const ServiceSettings& own = scenario.services[store.position()];
  if (is_broker(*own.model) && own.model->parameters().find("partitions") != nullptr &&
      own.parameter("partitions") != ParameterValue(std::int64_t{1}))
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
