#include "sim/experiment/attribution/probe.hpp"

#include <algorithm>
#include <cmath>
#include <map>

#include "sim/check/consistency/staleness.hpp"
#include "sim/run/metrics/tally.hpp"

namespace faultline::attribution {

HarmProbe HarmProbe::of_episode(const Run& run, const Episode& episode) {
  const Symptom& symptom = episode.symptom;
  HarmProbe probe{symptom.kind,  episode.of,     {}, seconds(run.interval()), symptom.usual, "",
                  symptom.kinds, symptom.regions};
  for (const TimeWindow& each : episode.windows) {
    probe.windows.emplace_back(seconds(each.from), seconds(each.to));
  }
  if (symptom.kind == SymptomKind::lag) {
    probe.gauge = symptom.gauge->figure;
  } else if (symptom.kind == SymptomKind::latency) {
    probe.wait = std::max(symptom.value / 2, std::sqrt(symptom.value * symptom.usual));
    probe.usual = 0;
  } else if (symptom.kind == SymptomKind::errors) {
    const WorkloadSettings& workload = run.scenario().workloads[episode.of - run.services().size()];
    probe.wait = workload.retry.attempts * seconds(workload.timeout);
  }
  return probe;
}

HarmReading HarmProbe::read(const Run& run, double until) const {
  const double last = until < seconds(run.planned().duration) ? until - wait : until;
  HarmReading reading;
  const auto add = [&](Time from, Time to, double harm) {
    const auto window =
        std::ranges::lower_bound(windows, seconds(from), {}, &std::pair<double, double>::second);
    if (window == windows.end() || window->first > seconds(to) || seconds(from) > last) return;
    reading.harm += harm - usual;
    ++reading.samples;
  };
  const RunHistory& history = run.history();
  const std::size_t workload = of - run.services().size();
  if (kind == SymptomKind::lag) {
    for (const SeriesRow& row : run.recorder().series()) {
      if (row.metric == gauge && row.name == run.services()[of]->name())
        add(row.at, row.at, row.value);
    }
  } else if (kind != SymptomKind::staleness) {
    const auto includes = [](const auto& list, auto member) {
      return list.empty() || std::ranges::contains(list, member);
    };
    for (const Operation& each : history.operations) {
      if (each.workload != workload || each.part) continue;
      if (!includes(kinds, each.kind) || !includes(regions, each.region)) continue;
      const bool is_slow = kind == SymptomKind::latency && seconds(each.latency()) > wait;
      add(each.intended, each.completed, !was_served(each) || is_slow ? 1 : 0);
    }
  } else if (!history.large()) {
    for (const auto& [store, workloads] : run.workloads_by_keeper()) {
      for (const ReadStaleness& each : measure_staleness(history.in_memory(), workloads)) {
        const Operation read = history.operations[each.read];
        if (history.origin_of(read.workload) != workload) continue;
        add(read.invoked, read.invoked, each.stale() ? 1 : 0);
      }
    }
  }
  return reading;
}

double HarmProbe::last_bad_second(const Run& run, double until) const {
  std::map<double, int> balance;  // by the end of each second
  for (const Operation& each : run.history().operations) {
    if (each.workload == of - run.services().size() && !each.part &&
        seconds(each.intended) < until - wait)
      balance[std::floor(seconds(each.intended)) + 1] += was_served(each) ? 1 : -9;
  }
  std::erase_if(balance, [](const auto& second) { return second.second >= 0; });
  return balance.empty() ? 0 : balance.rbegin()->first;
}

}  // namespace faultline::attribution
