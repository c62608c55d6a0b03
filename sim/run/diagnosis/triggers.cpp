#include "sim/run/diagnosis/triggers.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <variant>
#include <vector>

#include "sim/core/cold_sort.hpp"
#include "sim/run/diagnosis/reasons.hpp"
#include "sim/run/diagnosis/staged_surge.hpp"
#include "sim/scenario/workload/load_curve.hpp"

namespace faultline {
namespace {

constexpr double min_surge = 1.2;
constexpr double min_surge_deviations = 5;  // The count is taken to be Poisson.

/// Over parts of the run in which there was any load: the mean of those near the lower quartile.
double usual_load(const Evidence& evidence, TimeWindow run) {
  const double requests = offered_load(evidence, run) * seconds(run.to - run.from);
  const auto parts = static_cast<Duration::rep>(std::clamp(requests / 200, 4.0, 16.0));
  const Duration length = (run.to - run.from) / parts;
  std::vector<double> loads;
  for (Duration::rep part = 0; part < parts; ++part) {
    const Time from = run.from + part * length;
    const Time to = from + length;
    // Not one in which all load starts or stops.
    if (offered_load(evidence, {from, from + length / 4}) > 0 &&
        offered_load(evidence, {to - length / 4, to}) > 0) {
      loads.push_back(offered_load(evidence, {from, to}));
    }
  }
  std::ranges::sort(loads);
  if (loads.empty()) return 0;
  const double quartile = loads[(loads.size() - 1) / 4];
  std::erase_if(loads, [&](double load) { return std::abs(load - quartile) > 0.15 * quartile; });
  return std::accumulate(loads.begin(), loads.end(), 0.0) / static_cast<double>(loads.size());
}

bool has_staged_rate(const WorkloadSettings& workload) {
  return has_stages(workload) && !std::holds_alternative<ClosedLoop>(workload.arrivals);
}

/// Whether its load is the same throughout the run, but for chance.
bool is_steady(const Scenario& scenario, const WorkloadSettings& workload) {
  return !has_own_peaks(workload) && !has_stages(workload) && workload.start == Time{} &&
         workload.stop >= Time{scenario.duration} && workload.later.empty();
}

}  // namespace

bool has_own_peaks(const WorkloadSettings& workload) {
  return std::holds_alternative<BurstArrivals>(workload.arrivals) ||
         std::holds_alternative<DiurnalArrivals>(workload.arrivals) ||
         std::holds_alternative<TraceArrivals>(workload.arrivals);
}

bool is_part_of_surge(const Scenario& scenario, const WorkloadSettings& workload, Time from) {
  return workload.start > Time{} && workload.start >= from - scenario.duration / 100;
}

double offered_load(const Evidence& evidence, TimeWindow time) {
  std::size_t requests = 0;
  for (std::size_t i = 0; i < evidence.workloads.size(); ++i) {
    const WorkloadSettings& workload = evidence.run.scenario().workloads[i];
    if (is_passive(workload) || std::holds_alternative<ClosedLoop>(workload.arrivals)) continue;
    requests += intended_in(evidence.workloads[i].arrivals(), time.from, time.to).size();
  }
  return requests == 0 ? 0 : static_cast<double>(requests) / seconds(time.to - time.from);
}

/// Stages say where their surges are. Otherwise it is, of all windows, the one whose excess is the
/// least likely: for a burst, that is the burst.
std::optional<Surge> find_surge(const Evidence& evidence, TimeWindow harm) {
  const Scenario& scenario = evidence.run.scenario();
  const auto steady = [&](const WorkloadSettings& each) { return is_steady(scenario, each); };
  if (std::ranges::all_of(scenario.workloads, steady)) return std::nullopt;
  if (std::ranges::any_of(scenario.workloads, has_staged_rate)) {
    const Duration interval = evidence.run.interval();
    const auto surge = find_staged_surge(scenario, {harm.from - 2 * interval, harm.from + interval},
                                         harm.to, min_surge);
    if (surge || std::ranges::none_of(scenario.workloads, has_own_peaks)) return surge;
  }
  const TimeWindow run{Time{evidence.run.scenario().warmup},
                       Time{evidence.run.scenario().duration}};
  const double usual = usual_load(evidence, run);
  if (usual == 0) return std::nullopt;
  Surge best{{}, 0, usual};
  double highest = min_surge_deviations;
  const auto consider = [&](TimeWindow time) {
    const double load = offered_load(evidence, time);
    const double deviations = (load - usual) * std::sqrt(seconds(time.to - time.from) / usual);
    if (load < min_surge * usual || deviations <= highest) return;
    highest = deviations;
    best = {time, load, usual};
  };
  const Duration step = std::max(evidence.run.interval() / 8, Duration{1});
  const auto longer = [&](Duration span) { return span + std::max(step, span / 32); };
  const auto find_end = [&](Time from) {
    for (Duration span = step; from + span < run.to; span = longer(span)) {
      if (from + span > harm.from - 16 * step) consider({from, from + span});
    }
    consider({from, run.to});
  };
  for (Duration before{0}; harm.from - before >= run.from; before = 2 * before + step) {
    find_end(harm.from - before);
  }
  if (best.load == 0) return std::nullopt;
  const Time to = best.time.to;
  for (Duration before{0}; harm.from - before >= run.from; before = longer(before)) {
    if (harm.from - before < to) consider({harm.from - before, to});
  }
  consider({run.from, to});
  find_end(best.time.from);
  // A rise that comes only later has not set the harm off.
  const Time soon = harm.from + std::max(8 * step, (std::min(harm.to, to) - harm.from) / 4);
  const TimeWindow early{best.time.from, std::min(soon, best.time.to)};
  if (offered_load(evidence, early) - usual < (best.load - usual) / 4) return std::nullopt;
  // Load that was there from the start, and did no harm until a fault, never rose.
  const Time calm_until = evidence.without_faults().to;
  if (best.time.from + grace_of(evidence.run) < calm_until && calm_until <= harm.from + 8 * step &&
      offered_load(evidence, {Time{}, best.time.from + 8 * step}) * min_surge > best.load)
    return std::nullopt;
  if (best.time.to >= run.to) best.time.to = never;
  return best;
}

const Change* change_of(const Run& run, const FaultSpan& span) {
  return std::get_if<Change>(&run.scenario().faults[span.fault].fault);
}

const StoreOperation* operation_of(const Run& run, const FaultSpan& span) {
  const Change* const change = change_of(run, span);
  if (change == nullptr || change->steps.size() != 1) return nullptr;
  const auto& all = run.services()[change->steps.front().service]->view().layout->operations;
  const auto found = std::ranges::find_if(all, [&](const StoreOperation& each) {
    return each.at == span.from &&
           std::ranges::contains(change->steps.front().orders, each.kind, &StoreOrder::kind);
  });
  return found == all.end() ? nullptr : &*found;
}

bool is_old_change(const Run& run, const FaultSpan& span, Time at) {
  const FaultSettings& fault = run.scenario().faults[span.fault];
  return change_of(run, span) != nullptr && at > fault.at + *fault.length + grace_of(run);
}

std::optional<FaultSpan> find_remedy(const Run& run, const Episode& episode) {
  if (episode.ongoing) return std::nullopt;
  const Trigger& trigger = episode.trigger;
  std::optional<FaultSpan> remedy;
  const std::vector<bool> concerned = services_concerned(run.scenario(), episode.of);
  const auto is_concerned = [&](const Change::Step& step) { return concerned[step.service]; };
  for (const FaultSpan& span : run.spans()) {
    const Change* const change = change_of(run, span);
    if (change == nullptr || span.from <= episode.from() ||
        span.from > episode.to() + grace_of(run) ||
        !(change->of_workloads || std::ranges::any_of(change->steps, is_concerned)))
      continue;
    if (episode.to() - span.to <= std::max(grace_of(run), span.from - episode.from()))
      remedy = span;
  }
  // The end of a fault or a surge explains it as well.
  const bool is_rolled_back = trigger.fault && change_of(run, *trigger.fault) != nullptr;
  if (remedy && !is_rolled_back &&
      trigger.end() >= std::min(remedy->from, episode.to() - run.interval()) &&
      trigger.end() <= episode.to() + grace_of(run))
    remedy.reset();
  return remedy;
}

Duration grace_of(const Run& run) {
  return std::max<Duration>(3 * run.interval(), std::chrono::seconds(1));
}

void add_suspects(Trigger& trigger, std::span<const FaultSpan> more) {
  for (const FaultSpan& span : more) {
    auto known = std::ranges::find(trigger.faults, span.fault, &FaultSpan::fault);
    if (known == trigger.faults.end()) known = trigger.faults.insert(known, span);
    *known = {span.fault, std::min(known->from, span.from), std::max(known->to, span.to)};
    std::erase_if(trigger.earlier, [&](const FaultSpan& each) { return each.fault == span.fault; });
  }
  cold_sort(trigger.faults, {}, &FaultSpan::from);
}

Trigger suspects_of(const Run& run, TimeWindow harm, Duration grace) {
  Trigger trigger;
  std::vector<FaultSpan> recent;
  for (FaultSpan span : run.spans()) {
    if (span.from > harm.to) break;
    // A change in the midst of harm is a response to it. If it adds harm, a new stretch begins.
    if (span.from > harm.from + grace && change_of(run, span) != nullptr) continue;
    if (const Change* change = change_of(run, span)) span.to = change->undone;
    // An operation that has taken no node away leaves no weakness behind.
    if (const StoreOperation* done = operation_of(run, span); done && done->after >= done->before)
      span.to = std::min(done->ended, done->superseded);
    if (span.to >= harm.from - grace) {
      recent.push_back(span);
    } else if (!std::ranges::contains(trigger.earlier, span.fault, &FaultSpan::fault)) {
      trigger.earlier.push_back(span);
    }
  }
  add_suspects(trigger, recent);
  return trigger;
}

std::vector<std::size_t> positions_of(std::span<const FaultSpan> faults) {
  std::vector<std::size_t> positions(faults.size());
  std::ranges::transform(faults, positions.begin(), &FaultSpan::fault);
  std::ranges::sort(positions);
  return positions;
}

void blame_earlier_faults(const Run& run, Episode& episode) {
  const Trigger found = suspects_of(run, {episode.from(), episode.from()}, Duration::zero());
  add_suspects(episode.trigger, found.earlier);
  add_suspects(episode.trigger, found.faults);
  if (episode.trigger.faults.empty()) return;
  episode.trigger.fault = episode.trigger.faults.back();
  episode.trigger.late = true;
}

void anchor_trigger(Episode& episode, Time onset) {
  Trigger& trigger = episode.trigger;
  trigger.fault.reset();
  for (const FaultSpan& each : trigger.faults) {
    if (!trigger.fault || each.from <= onset) trigger.fault = each;
  }
  if (!trigger.fault) return;
  // Requests that a fault caught in flight began before it.
  auto& [from, to] = episode.windows.front();
  // Stale reads from just before a fault are the usual ones.
  if (episode.symptom.kind == SymptomKind::staleness) onset = never;
  from = std::max(from, std::min(onset, trigger.faults.front().from));
  to = std::max(from, to);
}

}  // namespace faultline
