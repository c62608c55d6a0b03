#include "sim/experiment/resilience/drill.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <numeric>

#include "sim/core/random.hpp"
#include "sim/experiment/jobs/watchdog.hpp"
#include "sim/run/metrics/counts.hpp"
#include "sim/run/result/result.hpp"
#include "sim/scenario/fault/phase_names.hpp"
#include "sim/scenario/workload/arrivals.hpp"
#include "sim/scenario/workload/workload.hpp"
#include "sim/summary/look_up.hpp"
#include "sim/summary/read.hpp"

namespace faultline::resilience {
namespace {

/// A drill with more requests than this is thinned.
constexpr double max_full_requests = 60'000;

Time instant_at(double at) { return Time{from_seconds(at)}; }

double total_rate(const Schedule& schedule) {
  return std::accumulate(schedule.rates.begin(), schedule.rates.end(), 0.0);
}

/// The share of the full load that is sent at an instant.
double load_share(const Schedule& schedule, double full, double at) {
  if (schedule.resolution == 0) return 1;
  if (at >= schedule.window_start() && at < schedule.window_end()) return 1;
  if (at >= schedule.lead - schedule.full_lead && at <= schedule.lead) return 1;
  for (const auto& [from, to] : schedule.also_full) {
    if (at >= from && at < to) return 1;
  }
  double distance = at < schedule.lead ? 4 * (schedule.lead - at) : at - schedule.lead;
  if (at > schedule.repair()) distance = 2 * (at - schedule.repair());
  return std::min(1.0, schedule.resolution / (distance * full));
}

/// Poisson arrivals at the schedule's load. Those of a trace repeat its requests.
TraceArrivals arrivals_of(const WorkloadSettings& workload, double rate, const Schedule& schedule,
                          std::uint64_t seed) {
  const auto* recorded = std::get_if<TraceArrivals>(&workload.arrivals);
  const bool even = std::holds_alternative<ConstantArrivals>(workload.arrivals);
  const double full = total_rate(schedule);
  RandomStream random(seed, "drill/" + workload.name);
  TraceArrivals trace;
  const auto gap = [&] { return even ? 1.0 : -std::log(1 - random.uniform()); };
  // Steps in which the rate hardly changes. They end where it jumps.
  const std::array edges{schedule.lead - schedule.full_lead,
                         schedule.lead,
                         schedule.window_start(),
                         schedule.window_end(),
                         schedule.repair(),
                         schedule.end()};
  double from = 0;
  double due = gap();  // in requests from the start of the step
  for (const double edge : edges) {
    while (from < edge) {
      const double to = std::min(edge, from + 1 / (full * load_share(schedule, full, from + 1e-9)));
      const double requests = rate * load_share(schedule, full, (from + to) / 2) * (to - from);
      for (; due < requests; due += gap()) {
        TraceArrivals::Entry entry;
        if (recorded != nullptr && !recorded->entries.empty()) {
          entry = recorded->entries[trace.entries.size() % recorded->entries.size()];
        }
        entry.at = instant_at(from + (to - from) * due / requests);
        trace.entries.push_back(std::move(entry));
      }
      due -= requests;
      from = to;
    }
  }
  return trace;
}

FaultSettings fault_of(const Component& component, const Schedule& schedule, double slow_factor) {
  FaultSettings fault;
  fault.at = instant_at(schedule.lead);
  fault.length = instant_at(schedule.repair()) - fault.at;
  fault.what = component.name;
  if (component.kind == FailureKind::slow) {
    fault.kind = "slow";
    fault.fault = SlowFault{component.hosts, slow_factor};
  } else if (component.kind == FailureKind::link) {
    fault.kind = "partition";
    fault.fault = PartitionFault{{component.hosts, component.other_side}};
  } else {
    fault.kind = "crash";
    fault.fault = CrashFault{{}, component.hosts, DiskFate::unsynced_lost};
  }
  fault.label = fault.kind + " " + fault.what;
  return fault;
}

Scenario drill_scenario(Scenario scenario, const Schedule& schedule, const Failures& failures,
                        double slow_factor) {
  constexpr double min_intervals = 120;
  constexpr double max_intervals = 1200;
  scenario.duration = from_seconds(schedule.end());
  scenario.warmup = from_seconds(schedule.lead / 2);
  scenario.settle = std::max(scenario.settle, from_seconds(schedule.tail));
  // The diagnosis evaluates resources by intervals. Where too many would be needed to resolve the
  // window, it still finds where the failed requests spent their time.
  const double length = schedule.end() + seconds(scenario.settle);
  const double fine = std::min(schedule.window / 3, length / min_intervals);
  scenario.interval = from_seconds(fine * max_intervals >= length ? fine : length / min_intervals);
  scenario.pricing = nullptr;
  for (std::size_t i = 0; i < scenario.workloads.size(); ++i) {
    WorkloadSettings& workload = scenario.workloads[i];
    workload.start = Time{};
    workload.stop = Time{scenario.duration};
    workload.most_operations = WorkloadSettings().most_operations;
    if (is_passive(workload)) continue;
    if (schedule.resolution == 0 && schedule.rates[i] > 0 &&
        std::holds_alternative<PoissonArrivals>(workload.arrivals)) {
      workload.arrivals = PoissonArrivals{schedule.rates[i]};
    } else {
      workload.arrivals = arrivals_of(workload, schedule.rates[i], schedule, scenario.seed);
    }
  }
  for (const Component* each : failures) {
    scenario.faults.push_back(fault_of(*each, schedule, slow_factor));
  }
  return scenario;
}

/// Leaves out clients that only listen.
CountScope sent_between(const Scenario& scenario, double from, double to) {
  const auto is_sent = [&all = scenario.workloads](const Operation& each) {
    return each.workload < all.size() && !is_passive(all[each.workload]);
  };
  return {instant_at(from), instant_at(to), is_sent};
}

double failed_share(const RequestTally& totals) {
  return totals.by_operation(totals.unserved()).value_or(0);
}

Measured missed_deadline(const RequestTally& totals) {
  return totals.missed_deadline > Duration{0} ? seconds(totals.missed_deadline) : Measured::unknown;
}

/// In bins of ten requests, and in seconds after `origin`.
std::vector<DrillResult::Errors> errors_in(const HistoryCounter& counter, const CountScope& scope,
                                           double origin) {
  const std::vector<Time> due = counter.due_times(scope);
  std::vector<Time> edges;
  for (std::size_t i = 0; i < due.size(); i += 10) edges.push_back(due[i]);
  edges.push_back(scope.to);
  const auto next_edge = [&](const Operation& each) {
    return static_cast<std::size_t>(std::ranges::upper_bound(edges, each.intended) - edges.begin());
  };
  std::vector<DrillResult::Errors> bins;
  for (const auto& [end, totals] : counter.count_by(scope, next_edge)) {
    if (totals.unserved() > 0)
      bins.push_back(
          {seconds(edges[end - 1]) - origin, seconds(edges[end]) - origin, failed_share(totals)});
  }
  return bins;
}

bool has_retries(const Run& run) {
  for (const auto& entries : run.recorder().reason_log().intervals()) {
    if (std::ranges::contains(entries, &reasons::retries, &ReasonLog::Entry::reason)) return true;
  }
  return std::ranges::any_of(run.scenario().workloads,
                             [](const WorkloadSettings& each) { return each.retry.attempts > 1; });
}

/// Returns the end of the period in which over a tenth of the requests failed or were retried.
Measured end_of_retries(const Run& run, const CountScope& scope) {
  Measured end;
  if (!has_retries(run)) return end;
  double excess = 0;
  double max_excess = 2;  // A few stray failures do not make such a period.
  for (const Operation& each : run.history().operations) {
    if (each.part || each.intended < scope.from || each.intended >= scope.to ||
        !scope.includes(each))
      continue;
    excess = std::max(0.0, excess + (!was_served(each) || each.attempts > 1 ? 0.9 : -0.1));
    if (excess <= max_excess) continue;
    max_excess = excess;
    end = seconds(each.intended - Time{});
  }
  return end;
}

Names violated_checks(const summary::Summary& result) {
  Names names;
  for (const summary::Check& check : result.checks) {
    if (check.violated()) names.push_back(check.name);
  }
  return names;
}

/// The event with which the errors ended before the repair. Others only coincide with them.
std::optional<summary::Event> ending_event(const summary::Episode& episode) {
  const double began = episode.trigger.from;
  if (!(episode.to < episode.trigger.to)) return std::nullopt;
  double nearest = 0.05 * (episode.to - began) + 0.1;
  std::optional<summary::Event> found;
  for (const summary::Event& event : episode.events) {
    if (!(event.at >= began && std::abs(event.at - episode.to) < nearest)) continue;
    nearest = std::abs(event.at - episode.to);
    found.emplace(event).at = event.at - began;
  }
  return found;
}

/// Returns the cause of the worst episode of errors or late answers that overlaps this time.
ErrorCause cause_of_errors(const summary::Summary& result, const RequestTally& sent, double from,
                           double to) {
  const bool any_late = missed_deadline(sent).known();
  for (const summary::Episode& each : result.diagnosis.episodes) {
    const bool fails = each.is(summary::SymptomKind::errors) ||
                       (any_late && each.is(summary::SymptomKind::latency));
    if (!fails || each.to < from || each.from > to) continue;
    return {each.reasons, each.limit, each.amplifier,
            from <= each.trigger.from ? ending_event(each) : std::nullopt, each.delay};
  }
  return {};
}

NodeRoles roles_in(const Run& run, const Json& result) {
  NodeRoles all;
  for (const auto& service : run.services()) {
    const Json& rates =
        member_at(result, {"services", service->name(), "request_rate_by_node", "all"});
    double mean = 0;
    for (const Json& rate : rates) mean += rate.get<double>() / static_cast<double>(rates.size());
    std::vector<NodeRole>& roles = all.emplace_back(service->size(), NodeRole::absent);
    for (std::size_t i = 0; i < roles.size(); ++i) {
      if (!service->up(i) || !service->deployment().is_wanted(i)) continue;
      const bool idle = i < rates.size() && rates[i].get<double>() < mean / 20;
      roles[i] = idle ? NodeRole::idle : NodeRole::active;
      if (service->has_gauges() && service->node(i)->gauges().leads) roles[i] = NodeRole::leader;
    }
    if (!std::ranges::contains(roles, NodeRole::leader)) continue;
    std::ranges::replace(roles, NodeRole::active, NodeRole::follower);
    std::ranges::replace(roles, NodeRole::idle, NodeRole::follower);
  }
  return all;
}

/// Whether a queue grows through the window, so that a longer one would see more timeouts.
bool backlog_grows(const HistoryCounter& counter, const Scenario& scenario,
                   const Schedule& schedule) {
  const auto in_quarter = [&](int quarter) {
    const double from = schedule.window_start() + quarter * schedule.window / 4;
    const Latencies latencies =
        counter.count(sent_between(scenario, from, from + schedule.window / 4)).latencies();
    return latencies.empty() ? 0 : seconds(quantile(latencies, 0.95));
  };
  const double rise = schedule.window / 200;  // This is a quarter's rise at 2 % overload.
  return in_quarter(2) > 1.1 * in_quarter(1) + rise && in_quarter(3) > 1.1 * in_quarter(2) + rise;
}

std::string phase_of_failure(const summary::Summary& result) {
  std::string phase = "all";
  for (const summary::Summary::Phase& each : result.phases) {
    if (is_during_fault(each.name)) phase = each.name;
  }
  return phase;
}

/// Latency is that during the failure. A drill has no confidence intervals, so all but medians are
/// taken to vary up to twice their value.
summary::Harms harms_of_drill(const summary::Summary& result) {
  summary::Harms harms = summary::measure_harms(result, phase_of_failure(result));
  for (summary::Harm& each : harms) {
    if (each.harm != "latency.p50") each.high = 2 * each.value;
  }
  return harms;
}

summary::Named<DrillResult::Consumer> consumers_in(const summary::Summary& result,
                                                   const HistoryCounter& counter,
                                                   const Scenario& scenario,
                                                   const Schedule& schedule) {
  const std::string phase = phase_of_failure(result);
  const double from = phase == "all" ? schedule.lead / 2 : schedule.lead;
  const double to = phase == "all" ? schedule.end() : schedule.repair();
  summary::Named<DrillResult::Consumer> consumers;
  for (const summary::Service& each : result.services) {
    if (!std::ranges::contains(each.figures, "consumer_lag_time")) continue;
    consumers.add({each.name, each.all().numbers("consumer_lag_time"),
                   each.all().numbers("dead_letters"), each.phases[phase].numbers("processed"),
                   static_cast<double>(counter.count(sent_between(scenario, from, to)).served)});
  }
  return consumers;
}

/// Each loss stands for all requests that the full load would have sent in its place.
void count_losses(DrillResult& seen, const Run& run, const Schedule& schedule) {
  const auto weight = [&](Time sent) {
    return 1 / load_share(schedule, total_rate(schedule), seconds(sent - Time{}));
  };
  double rolled_back = 0;
  double discarded = 0;
  double max_records = 0;  // A broker and each of its consumers count the same ones.
  for (std::size_t service = 0; service < run.services().size(); ++service) {
    for (const LostWrite& each : run.recorder().losses(service).writes) {
      (each.how == Loss::discarded ? discarded : rolled_back) +=
          weight(each.write == nobody ? each.at : run.history().operations[each.write].intended);
    }
    double records = 0;
    for (const MonitorReport::Event& each : run.recorder().reports()[service].events) {
      if (each.kind->figure == "lost_records") records += weight(each.at);
    }
    max_records = std::max(max_records, records);
  }
  seen.rolled_back_writes = std::round(rolled_back);
  seen.discarded_writes = std::round(discarded);
  seen.lost_writes = seen.rolled_back_writes + seen.discarded_writes + std::round(max_records);
}

}  // namespace

void allow_for_lag(Schedule& schedule, double lag) {
  schedule.lead = std::max(schedule.lead, 1.25 * lag);
  const double affordable = max_full_requests / 2 / total_rate(schedule);
  schedule.full_lead = std::max(schedule.full_lead, std::min(lag, affordable));
}

Schedule schedule_for(const Scenario& scenario, const ResilienceSettings& settings,
                      const Baseline& baseline, bool full_load) {
  Schedule schedule;
  const double duration = seconds(scenario.duration);
  for (std::size_t i = 0; i < scenario.workloads.size(); ++i) {
    const WorkloadSettings& workload = scenario.workloads[i];
    const double expected = expected_arrivals(workload, Time{scenario.duration}) -
                            expected_arrivals(workload, Time{scenario.warmup});
    const double rate = expected > 0 ? expected / seconds(scenario.duration - scenario.warmup)
                                     : baseline.rates[i].value;
    schedule.rates.push_back(is_passive(workload) ? 0 : rate);
    schedule.tail = std::max(schedule.tail, 1 + seconds(workload.timeout) *
                                                    static_cast<double>(workload.retry.attempts));
  }
  const double rate = total_rate(schedule);
  // A controller would shrink its service under a thinned load.
  schedule.autoscaled = std::ranges::any_of(
      scenario.services, [](const ServiceSettings& each) { return is_controller(*each.model); });
  schedule.lead = std::max(schedule.autoscaled ? duration : seconds(scenario.warmup), 15.0);
  double timer = 0;
  for (const ServiceSettings& each : scenario.services)
    timer = std::max(timer, longest_timer(each));
  schedule.hold = std::max(90.0, std::min(3 * timer, timer + 120));
  if (schedule.autoscaled) schedule.hold = std::min(schedule.hold, 300.0);
  if (settings.hold) schedule.hold = seconds(*settings.hold);
  schedule.tail = std::min(schedule.tail, schedule.hold);
  schedule.window = std::max(60.0, std::min(2000 / rate, 3600.0));
  if (full_load || schedule.autoscaled || rate * schedule.end() <= max_full_requests)
    return schedule;
  schedule.window =
      std::min(schedule.window, std::max(15'000 / rate, 0.3 * std::min(duration, 3.0)));
  schedule.full_lead = std::min(schedule.window / 8, 2.0);
  schedule.resolution = 300;
  return schedule;
}

std::optional<Schedule> storm_probe(Schedule schedule, const DrillResult& thinned) {
  if (schedule.resolution == 0) return std::nullopt;
  schedule.window = 0;
  const auto add = [&](double origin, Measured end) {
    // Retries that go on until the window have met the full load there.
    if (end < schedule.hold - schedule.tail)
      schedule.also_full.emplace_back(origin + end - schedule.tail,
                                      origin + end + 2 * schedule.tail);
  };
  add(schedule.lead, thinned.retried_after_failure);
  add(schedule.repair(), thinned.retried_after_repair);
  return schedule.also_full.empty() ? std::nullopt : std::optional(schedule);
}

Baseline observe_baseline(const Scenario& scenario) {
  WatchedRun watched(scenario);
  const Run& run = watched.simulate();
  const Analysis analysis = analyse(run);
  const summary::Summary result = summary::read_summary(analysis.result);
  const HistoryCounter counter(run, analysis);
  const double end = seconds(scenario.duration);
  double from = seconds(scenario.warmup);
  for (const summary::Episode& episode : result.diagnosis.episodes) {
    if (episode.trigger.kind == "start" && !episode.ongoing)
      from = std::max(from, std::min(episode.to + 1e-6, end / 2));
  }
  std::vector<double> rates(scenario.workloads.size());
  const CountScope scope = sent_between(scenario, from, end);
  for (const auto& [workload, totals] :
       counter.count_by(scope, [](const Operation& each) { return each.workload; }))
    rates[workload] = static_cast<double>(totals.operations) / (end - from);
  const RequestTally sent = counter.count(scope);
  std::optional<MonthlyCost> cost;
  if (result.cost) cost = {result.bill().monthly, result.cost->currency};
  return {static_cast<double>(sent.operations),
          static_cast<double>(sent.unserved()),
          {rates.begin(), rates.end()},
          cost,
          violated_checks(result),
          cause_of_errors(result, sent, from, end),
          missed_deadline(sent)};
}

DrillResult observe_drill(const Scenario& base, const Schedule& schedule, const Failures& failures,
                          double slow_factor) {
  const Scenario scenario = drill_scenario(base, schedule, failures, slow_factor);
  WatchedRun watched(scenario);
  const Run& run = watched.simulate();
  const Analysis analysis = analyse(run);
  const summary::Summary result = summary::read_summary(analysis.result);
  const HistoryCounter counter(run, analysis);
  const double steady = schedule.window_start() + schedule.window / 2;
  const double in_flight = schedule.lead - std::min(schedule.tail, schedule.lead / 2);
  const double third = schedule.hold / 3;
  const auto sent = [&](double from, double to) {
    return counter.count(sent_between(scenario, from, to));
  };
  const RequestTally in_window = sent(steady, schedule.window_end());
  const RequestTally since_failure = sent(in_flight, schedule.end());
  DrillResult seen;
  seen.requests = static_cast<double>(in_window.operations);
  seen.failed = static_cast<double>(in_window.unserved());
  seen.backlog_grows = backlog_grows(counter, scenario, schedule);
  seen.hold = schedule.hold;
  seen.onset =
      errors_in(counter, sent_between(scenario, in_flight, schedule.window_start()), schedule.lead);
  seen.settled = failed_share(sent(schedule.window_start() - third, schedule.window_start()));
  seen.after_repair = 0;
  for (const auto& [from, to, share] :
       errors_in(counter, sent_between(scenario, schedule.repair(), schedule.end()), 0))
    seen.after_repair = seen.after_repair + (to - from) * share;
  seen.unrecovered = failed_share(sent(schedule.end() - third / 2, schedule.end()));
  seen.retried_after_failure =
      end_of_retries(run, sent_between(scenario, in_flight, schedule.window_start())) -
      schedule.lead;
  seen.retried_after_repair =
      end_of_retries(run, sent_between(scenario, schedule.window_end(), schedule.end())) -
      schedule.repair();
  count_losses(seen, run, schedule);
  for (const summary::Service& each : result.services)
    seen.max_lag = std::fmax(seen.max_lag, each.all().numbers("replication_lag_max"));
  seen.violated = violated_checks(result);
  seen.cause = cause_of_errors(result, since_failure, in_flight, schedule.end());
  seen.lasting_cause = cause_of_errors(result, in_window, steady, schedule.window_end());
  seen.missed_deadline = missed_deadline(since_failure);
  seen.consumers = consumers_in(result, counter, scenario, schedule);
  seen.harms = harms_of_drill(result);
  seen.roles = roles_in(run, analysis.result);
  return seen;
}

double onset_loss(const DrillResult& observed, double mttr) {
  // The integral of the probability that the component is still down.
  const auto down_until = [&](double at) { return at < 0 ? at : -mttr * std::expm1(-at / mttr); };
  double loss = -observed.settled * down_until(observed.hold);
  for (const auto& [from, to, share] : observed.onset)
    loss += share * (down_until(to) - down_until(from));
  return std::max(0.0, loss);
}

double longest_timer(const ServiceSettings& service, double max_timer) {
  double longest = 0;
  for (const ParameterInfo& info : service.model->parameters().info()) {
    if (info.kind != ParameterKind::duration || info.dates) continue;
    if (info.name == "deregistration_delay") continue;  // only deploys wait for it
    const ParameterValue value = service.parameter(info.name);
    const auto* text = std::get_if<std::string>(&value);
    const double timer = text != nullptr ? seconds(parse_duration(*text)) : 0;
    if (timer <= max_timer) longest = std::max(longest, timer);
  }
  return longest;
}

}  // namespace faultline::resilience
