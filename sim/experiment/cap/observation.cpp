#include "sim/experiment/cap/observation.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <set>

#include "sim/experiment/cap/verdict.hpp"
#include "sim/experiment/findings/diagnosis_findings.hpp"
#include "sim/experiment/findings/harms.hpp"
#include "sim/experiment/findings/loss_findings.hpp"
#include "sim/experiment/findings/result_view.hpp"
#include "sim/experiment/jobs/watchdog.hpp"
#include "sim/run/history_queries.hpp"
#include "sim/run/result/result.hpp"
#include "sim/summary/wording.hpp"

namespace faultline::cap {
namespace {

/// A client with a long timeout may sit out a failover.
constexpr Duration max_wait = std::chrono::seconds(5);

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
};

double share_served(const std::vector<ClientRequest>& requests, double from) {
  const auto first = std::ranges::lower_bound(requests, from, {}, &ClientRequest::at);
  const auto served = std::ranges::count(first, requests.end(), true, &ClientRequest::served);
  return static_cast<double>(served) /
         static_cast<double>(std::max<std::ptrdiff_t>(requests.end() - first, 1));
}

/// Of requests during a partition, in order. Its last quarter is its steady state.
Json access_json(const std::vector<ClientRequest>& requests, double began) {
  if (requests.empty()) return nullptr;
  const double steady_from = began + 0.75 * (requests.back().at - began);
  const double steady = share_served(requests, steady_from);
  const double share = share_served(requests, began);
  Json access = {{"availability", share},
                 {"steady", steady},
                 {"after", nullptr},
                 {"until", nullptr},
                 {"text", wording::whole_percent(share)}};
  if (steady > 0 && steady < 1) return access;
  const bool serves = steady == 1;
  double changed = 0;
  for (const ClientRequest& each : requests) {
    if (each.served != serves) changed = each.at - began;
  }
  access[serves ? "after" : "until"] = changed;
  access["text"] = serves ? "yes" : "no";
  if (changed < min_interruption) return access;
  const auto earlier = std::ranges::upper_bound(requests, began + changed, {}, &ClientRequest::at);
  const double meanwhile = share_served({requests.begin(), earlier}, began);
  const std::string time = wording::rounded(changed, changed < 100 ? 2 : 3) + " s";
  if (serves) {
    access["text"] = meanwhile < 0.25 ? "after " + time : "all after " + time;
  } else {
    access["text"] = (meanwhile < 0.75 ? "some for " : "only for ") + time;
  }
  return access;
}

/// With the mean of all workloads, since the seed decides which of them are cut off.
Json mean_harms(const Json& result) {
  const Json measured = measure_harms(result);
  Json means = Json::object();
  std::map<std::string, double> counts;
  for (const auto& [name, reading] : measured.items()) {
    const std::size_t of = name.rfind(" of ");
    const bool is_of_workload =
        of != std::string::npos && result["workloads"].contains(name.substr(of + 4));
    const std::string title = is_of_workload ? name.substr(0, of) : name;
    Json& mean = *means.emplace(title, Json(reading)).first;
    const double count = ++counts[title];
    for (const char* key : {"value", "low", "high"})
      mean[key] = std::lerp(number_at(mean, {key}), number_at(reading, {key}), 1 / count);
  }
  return means;
}

class StoreObservation {
 public:
  StoreObservation(const TestedStore& store, const Scenario& scenario)
      : store_(store), watched_(scenario), run_(watched_.simulate()), analysis_(analyse(run_)) {
    const RunHistory& history = run_.history();
    const auto endpoints = endpoints_using(history, store.position());
    for (const Operation& each : history.operations) {
      if (each.part || each.workload >= scenario.workloads.size()) continue;
      const auto endpoint = endpoints.find(each.kind);
      if (endpoint == endpoints.end() && is_custom(each.kind) && !endpoints.empty()) continue;
      // An abort by a conflict is an answer.
      requests_.push_back({seconds(each.intended), seconds(each.latency()),
                           store.site_of_workload[each.workload],
                           endpoint != endpoints.end() ? endpoint->second : changes_data(each.kind),
                           (each.outcome == Outcome::ok || each.error == Error::conflict) &&
                               each.latency() <= max_wait});
    }
    std::ranges::stable_sort(requests_, {}, &ClientRequest::at);
    for (OperationId id = 0; id < analysis_.stale.size(); ++id) {
      if (analysis_.stale[id] && is_of_store(history.operations[id])) add_anomaly(id, false);
    }
    for (const LostWrite& lost : run_.recorder().losses(store.position()).writes) {
      if (lost.write != nobody) add_anomaly(lost.write, true);
    }
  }

  Json calm() const {
    const Phase& first = run_.phases().front();
    const auto undisturbed = during({seconds(first.from), seconds(first.to - first.from)},
                                    [](const ClientRequest&) { return true; });
    Json json = consistency(first.to);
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
      json[writes ? "write_latency" : "read_latency"] = by_site.empty() ? Json() : Json(mean);
    }
    json["replicas"] = run_.services()[store_.position()]->replica_nodes(0).size();
    json["availability"] = share_served(undisturbed, 0);
    return json;
  }

  Json partitioned(const NetworkPartition& partition, const PartitionTiming& timing) const {
    Json json = {
        {"name", partition.name},          {"full", partition.full},
        {"seed", run_.scenario().seed},    {"from", timing.at},
        {"to", timing.at + timing.length}, {"duration", seconds(run_.scenario().duration)}};
    json["availability"] =
        share_served(during(timing, [](const ClientRequest&) { return true; }), 0);
    for (const ClientSide& side : partition.sides) json["sides"].push_back(side_json(side, timing));
    json.update(consistency(never));
    json["not_recovered"] = not_recovered(timing);
    json["failed_over"] =
        number_at(result(), {"services", store_.service, "phases", "all", "leader_changes"}) > 0;
    const Json& healings =
        member_at(result(), {"services", store_.service, "convergence", "after"});
    json["converged_after"] = healings.empty() ? Json(0) : healings.front().at("converged_after");
    return json;
  }

 private:
  const Json& result() const { return analysis_.result; }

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

  Json side_json(const ClientSide& side, const PartitionTiming& timing) const {
    constexpr std::size_t bins = 60;
    const auto is_here = [&](std::size_t site) { return std::ranges::count(side.sites, site) > 0; };
    const auto bin_of = [&](const ClientRequest& each) {
      return std::min(static_cast<std::size_t>(each.at / seconds(run_.scenario().duration) * bins),
                      bins - 1);
    };
    Json json = {{"name", side.name}, {"cause", ""}, {"workloads", Json::array()}};
    for (std::size_t i = 0; i < store_.site_of_workload.size(); ++i) {
      if (is_here(store_.site_of_workload[i]))
        json["workloads"].push_back(run_.scenario().workloads[i].name);
    }
    for (const bool writes : {false, true}) {
      const auto counts = [&](const ClientRequest& each) {
        return each.writes == writes && is_here(each.site);
      };
      Json& access = json[writes ? "writes" : "reads"] =
          access_json(during(timing, counts), timing.at);
      if (access.is_null()) continue;
      std::vector<int> served(bins);
      std::vector<int> refused(bins);
      std::vector<int> wrong(bins);
      for (const ClientRequest& each : requests_) {
        if (counts(each)) ++(each.served ? served : refused)[bin_of(each)];
      }
      for (const ClientRequest& each : anomalies_) {
        if (!counts(each) || served[bin_of(each)] == 0) continue;
        --served[bin_of(each)];
        ++wrong[bin_of(each)];
      }
      access["timeline"] = {
          {"served", served}, {writes ? "lost" : "stale", wrong}, {"refused", refused}};
    }
    for (const Json& episode : member_at(result(), {"diagnosis", "episodes"})) {
      if (std::ranges::count(json["workloads"], episode.at("of")) == 0 ||
          reasons_text(episode).empty())
        continue;
      const Json& filled = member_at(episode, {"filled"});
      json["cause"] =
          reasons_text(episode) +
          (filled.is_null() ? "" : "; waiting requests shut out others at " + limit_text(filled));
      break;
    }
    return json;
  }

  /// Reads count from the end of the warm-up.
  Json consistency(Time until) const {
    std::uint64_t reads = 0;
    std::uint64_t stale = 0;
    for (OperationId id = 0; id < run_.history().operations.size(); ++id) {
      const Operation read = run_.history().operations[id];
      if (!answered_read(read) || !is_of_store(read) ||
          read.intended < run_.phases().front().from || read.intended >= until)
        continue;
      ++reads;
      if (id < analysis_.stale.size() && analysis_.stale[id]) ++stale;
    }
    Json json = {{"reads", reads}, {"stale_reads", stale}, {"verdicts", Json::object()}};
    for (const char* metric : {"lost_writes", "rolled_back_writes", "discarded_writes"}) {
      json[metric] = member_at(result(), {"services", store_.service, "phases", "all", metric});
    }
    json["dirty_reads"] = run_.recorder().losses(store_.position()).dirty_reads.size();
    json["harms"] = mean_harms(result());
    json["guaranteed"] = member_at(result(), {"services", store_.service, "guaranteed"});
    for (const char* list : {"stale", "episodes"}) {
      for (const Json& each : member_at(result(), {"diagnosis", list})) {
        const Json& source = each.contains("stale") ? each["stale"] : each;
        if (stale > 0 && member_at(source, {"source"}) == "cache")
          json["stale_cache"] = source["of"];
      }
    }
    const auto loss = finding_of_losses(result());
    json["loss_cause"] = loss && loss->of == store_.service ? loss->cause : "";
    for (const Json& level : member_at(result(), {"consistency", store_.service, "levels"})) {
      // Some bound of staleness always holds.
      if (level.at("level") != "bounded_staleness")
        json["verdicts"][string_at(level, {"level"})] = level.at("verdict");
    }
    return json;
  }

  const TestedStore& store_;
  WatchedRun watched_;
  const Run& run_;
  Analysis analysis_;
  std::vector<ClientRequest> requests_;   ///< the clients' requests, in order
  std::vector<ClientRequest> anomalies_;  ///< stale reads and lost writes
};

}  // namespace

Json observe_leader(const TestedStore& store, const Scenario& scenario) {
  WatchedRun watched(scenario);
  const Service& service = *watched.simulate().services()[store.position()];
  std::vector<std::size_t> leaders;
  for (std::size_t i = 0; i < service.size(); ++i) {
    if (service.up(i) && service.node(i)->gauges().leads) leaders.push_back(i);
  }
  return leaders.size() == 1 ? Json(leaders.front()) : Json();
}

Json observe_calm(const TestedStore& store, const Scenario& scenario) {
  return StoreObservation(store, scenario).calm();
}

Json observe_partition(const TestedStore& store, const Scenario& scenario,
                       const NetworkPartition& partition, const PartitionTiming& timing) {
  return StoreObservation(store, scenario).partitioned(partition, timing);
}

}  // namespace faultline::cap
