#include "sim/run/diagnosis/reasons.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <map>
#include <set>
#include <string_view>
#include <utility>
#include <variant>

#include "sim/core/cold_sort.hpp"
#include "sim/model/leader_events.hpp"
#include "sim/run/diagnosis/limits.hpp"
#include "sim/run/diagnosis/routes.hpp"
#include "sim/run/diagnosis/triggers.hpp"

namespace faultline {
namespace {

/// Whether all consumers were down for about as long as the lag grew. Nothing else then caused it.
bool is_lag_of_downtime(const Run& run, const Episode& episode) {
  constexpr double max_excess = 1.1;
  const std::optional<FaultSpan>& fault = episode.trigger.fault;
  if (episode.symptom.kind != SymptomKind::lag || !fault ||
      !std::holds_alternative<CrashFault>(run.scenario().faults[fault->fault].fault))
    return false;
  const Service& service = *run.services()[episode.of];
  const std::set<EndpointId> struck = struck_nodes(run, *fault);
  for (std::size_t i = 0; i < service.size() - service.settings().spare; ++i) {
    if (!struck.contains(service.endpoint(i).id())) return false;
  }
  return episode.symptom.value <=
         max_excess * seconds(std::min(fault->to, run.end()) - fault->from);
}

bool may_retry(const WorkloadSettings& workload) {
  return workload.retry.attempts > 1 || std::ranges::any_of(workload.later, [](const auto& later) {
           return later.settings->retry.attempts > 1;
         });
}

constexpr Reason client_retries{Reason::Role::amplifier, "retries by {service}", "retry/attempts",
                                "1"};

bool is_leading(const Reason& reason) {
  return &reason == &reasons::election || &reason == &reasons::appointment ||
         &reason == &reasons::resumption;
}

/// A service and the text of a reason.
using ReasonKey = std::pair<std::uint32_t, std::string_view>;

/// The rates of events and of requests in some windows of time.
class RatesWithin {
 public:
  RatesWithin(const Evidence& evidence, std::span<const TimeWindow> windows)
      : evidence_(evidence), intervals_(intervals_of(evidence.run, windows)) {
    const Duration interval = evidence.run.interval();
    const auto count = static_cast<double>(intervals_.size());
    for (const std::size_t i : intervals_) {
      const Time from{interval * static_cast<Duration::rep>(i)};
      offered += offered_load(evidence, {from, from + interval}) / count;
      for (const ReasonLog::Entry& entry : evidence.run.recorder().reason_log().intervals()[i]) {
        if (entry.reason->role != Reason::Role::amplifier) continue;
        auto& [reason, rate] = events[{entry.service, entry.reason->text}];
        reason = entry.reason;
        rate += static_cast<double>(entry.count) / count / seconds(interval);
      }
    }
  }
  double requests(OwnerId service) const {
    const std::vector<double> rates =
        evidence_.values("service", evidence_.run.services()[service]->name(), "request_rate");
    double sum = 0;
    for (const std::size_t i : intervals_) sum += rates[i];
    return intervals_.empty() ? 0 : sum / static_cast<double>(intervals_.size());
  }

  double offered = 0;
  std::map<ReasonKey, std::pair<const Reason*, double>> events;

 private:
  const Evidence& evidence_;
  Intervals intervals_;
};

double mean_attempts(std::span<const TracedOperation> operations) {
  double attempts = 0;
  double weight = 0;
  for (const TracedOperation& each : operations) {
    attempts += each.weight * static_cast<double>(each.attempts.size());
    weight += each.weight;
  }
  return weight == 0 ? 1 : attempts / weight;
}

/// If a guard refused most of the failed requests, the change that closed it has the last word.
void end_with_guard(const Run& run, const Episode& episode,
                    std::vector<ReasonLog::Entry>& changes) {
  if (episode.symptom.kind != SymptomKind::errors || changes.size() < 2) return;
  for (const ResourceUsage& usage :
       run.recorder().resource_series().usage(intervals_of(run, episode.windows))) {
    if (usage.key.kind->type != resources::guard || 2 * usage.refused < episode.symptom.affected) {
      continue;
    }
    cold_sort(changes, {}, [&](const ReasonLog::Entry& entry) {
      return entry.service == usage.key.of && !entry.reason->setting.empty();
    });
  }
}

}  // namespace

std::vector<bool> services_concerned(const Scenario& scenario, OwnerId of) {
  const auto& services = scenario.services;
  OwnerId first = of < services.size() ? of : target_of(scenario, of - services.size());
  first = source_of(services[first]).value_or(first);
  std::vector<bool> reached(services.size());
  for (OwnerId i = 0; i < services.size(); ++i) reached[i] = reaches(services, first, i);
  std::vector<bool> concerned = reached;
  for (OwnerId i = 0; i < services.size(); ++i) {
    bool serves_others = false;
    for (std::size_t other = 0; of >= services.size() && other < scenario.workloads.size();
         ++other) {
      serves_others = serves_others || reaches(services, target_of(scenario, other), i);
    }
    if (serves_others) continue;
    for (const std::uint32_t upstream : services[i].upstreams) {
      if (reached[upstream]) concerned[i] = true;
    }
  }
  return concerned;
}

std::vector<ReasonLog::Entry> find_changes(const Evidence& evidence, const Episode& episode) {
  const Run& run = evidence.run;
  if (is_lag_of_downtime(run, episode)) return {};
  const std::vector<bool> concerned = services_concerned(run.scenario(), episode.of);
  const Trigger& trigger = episode.trigger;
  // What ends an outage may come a timeout after the start of the last request that failed.
  const Duration margin = std::max<Duration>(2 * run.interval(), std::chrono::seconds(3));
  const Duration until_next_sample =
      episode.symptom.kind == SymptomKind::lag && !episode.ongoing ? run.interval() : Duration{};
  Time from = episode.from() - (trigger.fault ? Duration{} : margin);
  if (trigger.fault) from = std::min(from, trigger.fault->from);
  if (trigger.surge) from = std::min(from, trigger.surge->time.from);
  std::map<ReasonKey, ReasonLog::Entry> last;
  std::set<ReasonKey> ongoing;  // What went on just before the fault is no response to it.
  for (const auto& interval : run.recorder().reason_log().intervals()) {
    for (const ReasonLog::Entry& entry : interval) {
      if (entry.reason->role != Reason::Role::change || !concerned[entry.service]) continue;
      if (is_caveat(*entry.reason)) continue;
      const bool leads = is_leading(*entry.reason);
      const bool may_end_it = leads || episode.symptom.outage > Duration::zero();
      const ReasonKey key{entry.service, entry.reason->topic};
      if (trigger.fault && !leads && entry.at < from && entry.at + margin > from)
        ongoing.insert(key);
      if (ongoing.contains(key) || entry.at < from || entry.at == Time{} ||
          entry.at > episode.to() + (may_end_it ? margin : until_next_sample))
        continue;
      // An only node always leads, and a first leader is left out unless clients waited for it.
      if (leads && (run.scenario().services[entry.service].nodes_each() == 1 ||
                    (!trigger.fault && !trigger.start && entry.at < Time{margin}))) {
        continue;
      }
      const auto [place, added] = last.try_emplace(key, entry);
      const auto count = place->second.count + (added ? 0 : entry.count);
      if (entry.at <= episode.to()) place->second = entry;
      place->second.count = count;
    }
  }
  std::vector<ReasonLog::Entry> changes;
  changes.reserve(last.size());
  for (const auto& [key, entry] : last) changes.push_back(entry);
  // Another group of consumers may feed this one, but what happened in its own is nearer.
  if (std::ranges::contains(changes, episode.of, &ReasonLog::Entry::service)) {
    std::erase_if(changes, [&](const ReasonLog::Entry& entry) {
      return entry.service != episode.of && source_of(run.scenario().services[entry.service]);
    });
  }
  cold_sort(changes, {}, &ReasonLog::Entry::at);
  end_with_guard(run, episode, changes);
  return changes;
}

std::vector<ReasonLog::Entry> find_events(const Run& run) {
  const Time started{std::max<Duration>(run.scenario().warmup, std::chrono::seconds(3))};
  const Time from = run.spans().empty() ? started : run.spans().front().from;
  std::vector<ReasonLog::Entry> events;
  for (const auto& interval : run.recorder().reason_log().intervals()) {
    for (ReasonLog::Entry entry : interval) {
      if (entry.reason->role != Reason::Role::change || is_caveat(*entry.reason) ||
          entry.at < from || entry.at == Time{} || entry.at > Time{run.scenario().duration} ||
          (is_leading(*entry.reason) && run.scenario().services[entry.service].nodes_each() == 1))
        continue;
      const auto earlier = std::ranges::find_if(events, [&](const ReasonLog::Entry& each) {
        return each.service == entry.service && each.reason->topic == entry.reason->topic;
      });
      if (earlier == events.end()) {
        events.push_back(entry);
      } else if (entry.reason->topic == entry.reason->text) {
        earlier->count += entry.count;
      } else {
        entry.count = 1;
        *earlier = entry;
      }
    }
  }
  // That a leader stepped down matters only if nobody took over.
  const std::vector<ReasonLog::Entry> all = events;
  std::erase_if(events, [&](const ReasonLog::Entry& entry) {
    return (entry.reason == &reasons::quorum_lost || entry.reason == &reasons::lock_lost) &&
           std::ranges::any_of(all, [&](const ReasonLog::Entry& each) {
             return each.service == entry.service && is_leading(*each.reason);
           });
  });
  cold_sort(events, {}, &ReasonLog::Entry::at);
  return events;
}

std::optional<Amplifier> find_amplifier(const Evidence& evidence, const Episode& episode,
                                        OwnerId service, std::span<const TimeWindow> bad,
                                        std::span<const TimeWindow> calm,
                                        std::span<const TracedOperation> operations) {
  constexpr double min_factor = 1.2;
  constexpr double min_share = 0.15;
  const Scenario& scenario = evidence.run.scenario();
  const auto& services = scenario.services;
  const RatesWithin now(evidence, bad);
  const RatesWithin usual(evidence, calm);
  const double requests = now.requests(service);
  if (requests == 0) return std::nullopt;
  const double asked = usual.offered > 0 ? std::max(1.0, now.offered / usual.offered) : 1;
  const std::vector<bool> concerned = services_concerned(scenario, episode.of);

  std::vector<std::pair<double, Amplifier::Source>> sources;  // with their shares
  double by_retries = 1;
  double max_excess = 0;  // It is kept for the sources that repeat no request.
  for (const auto& [key, event] : now.events) {
    const auto [reason, rate] = event;
    const OwnerId owner = key.first;
    // Retries feed only what lies behind; a cache may stand beside its store.
    const bool repeats = reason == &reasons::retries || reason == &reasons::hedges;
    if (!concerned[owner] || (calm.empty() && !repeats)) continue;
    if (repeats && (owner == service || !reaches(services, owner, service))) continue;
    double calls = repeats ? 0 : requests;
    // One miss may be many calls, as when it queries every shard.
    if (requests > 2 * asked * usual.requests(service) && now.requests(owner) > 0)
      calls = std::min(calls, now.requests(owner));
    for (const std::uint32_t upstream : services[owner].upstreams) {
      if (repeats && reaches(services, upstream, service)) calls += now.requests(upstream);
    }
    const auto before = usual.events.find(key);
    const double excess = rate - (before == usual.events.end() ? 0 : asked * before->second.second);
    if (calls == 0 || excess < min_share * calls) continue;
    sources.push_back({excess / calls, {owner, reason}});
    if (!repeats) max_excess = std::max(max_excess, excess);
    by_retries /= 1 - std::min(0.9, excess / calls);
  }
  const double attempts = mean_attempts(operations);
  // Retries add no load if first attempts alone ask for more than gets through to the service.
  if (episode.of >= services.size() && max_excess / attempts <= requests &&
      1 - 1 / attempts >= min_share &&
      may_retry(scenario.workloads[episode.of - services.size()])) {
    sources.push_back({1 - 1 / attempts, {episode.of, &client_retries}});
    by_retries *= attempts;
  }
  const double before = asked * usual.requests(service);
  Amplifier amplifier{
      {}, service, calm.empty() ? by_retries : requests / std::max(before, requests / 1e3)};
  if (sources.empty() || amplifier.factor < min_factor) return std::nullopt;
  // In the order of the scenario, unless one is clearly larger.
  cold_sort(sources, std::greater{},
            [](const auto& source) { return std::round(4 * source.first); });
  for (const auto& [share, source] : sources) amplifier.sources.push_back(source);
  return amplifier;
}

}  // namespace faultline
