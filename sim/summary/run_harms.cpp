#include "sim/summary/run_harms.hpp"

#include <algorithm>
#include <cmath>

#include "sim/core/cold_sort.hpp"
#include "sim/run/wording.hpp"
#include "sim/scenario/fault/phase_names.hpp"
#include "sim/scenario/schema/builtin_metrics.hpp"
#include "sim/summary/latency_cause.hpp"

namespace faultline::summary {
namespace {

constexpr double trifle_share = 0.005;
constexpr double tail_rise = 3;

bool fails_requests(const Episode& episode) {
  return episode.is(SymptomKind::errors) || episode.symptom.outage > 0 ||
         episode.symptom.full_outage > 1;
}

/// Whether a fault held most of the episode's requests beyond the deadline.
bool holds_requests(const Episode& episode, const Summary& run) {
  return episode.is(SymptomKind::latency) && !episode.trigger.fault.empty() &&
         episode.symptom.value > run.workloads[episode.of].deadline;
}

/// Whether an outage has over ten times as many held requests as failed ones. The held requests
/// then have its cause.
bool outnumbers(const Episode& held, const Episode& failed, const Summary& run) {
  return holds_requests(held, run) && !fails_requests(held) && failed.is(SymptomKind::errors) &&
         failed.symptom.outage > 0 && held.of == failed.of &&
         held.trigger.fault == failed.trigger.fault &&
         held.symptom.affected > 10 * failed.symptom.affected;
}

/// The tail beside failures is their echo, unless it is the larger harm.
bool is_echo(const Episode& slow, const Summary& run) {
  const double slow_per_failure = holds_requests(slow, run) ? 1 : 20;
  return std::ranges::any_of(run.diagnosis.episodes, [&](const Episode& each) {
    const double failed = each.symptom.affected;
    return fails_requests(each) && each.trigger.fault == slow.trigger.fault &&
           !outnumbers(slow, each, run) &&
           (each.symptom.outage > 0 ||
            (failed >= 10 && slow_per_failure * failed >= slow.symptom.affected));
  });
}

bool starts_with_event(const Episode& episode) {
  const auto is_near = [&](const Fault& event) {
    return std::abs(episode.from - event.from) <= 1 || std::abs(episode.from - event.to) <= 1;
  };
  return !episode.trigger.kind.empty() &&
         (is_near(episode.trigger) || std::ranges::any_of(episode.trigger.faults, is_near));
}

/// The phase that has the largest part of an episode.
std::string phase_of(const Episode& episode, const Summary& run) {
  const auto overlap = [&](const Summary::Phase& each) {
    const bool is_too_early = each.name == "before" && !episode.trigger.fault.empty();
    return is_too_early ? -HUGE_VAL
                        : std::fmin(each.to, episode.to) - std::fmax(each.from, episode.from);
  };
  return run.phases.size() < 2 ? "all" : std::ranges::max(run.phases, {}, overlap).name;
}

Cause cause_of(const Episode& episode) {
  if (episode.stale) return {episode.stale->of, "stale"};
  if (!episode.reasons.empty() && largest_cause(episode).reason != "limit")
    return largest_cause(episode);
  if (episode.metastable && episode.amplifier) return {episode.amplifier->of, "amplifier"};
  if (episode.limit) return {episode.limit->owner(), "limit"};
  return episode.delay.is_decisive() ? Cause{episode.delay.of, "delay"} : Cause{"", "unknown"};
}

/// The lowest percentile that has doubled in a phase, for all requests or for one kind.
std::optional<MetricRef> doubled(const Workload& workload, const std::string& phase,
                                 const Names& percentiles) {
  for (const std::string& percentile : percentiles) {
    std::vector<MetricRef> found;
    const auto& kinds = workload.phases[phase].kinds;
    for (const Requests& kind : kinds) {
      const std::string path = "latency." + percentile;
      const Requests& usual = workload.before().kinds[kind.name];
      // A percentile of all regions may only have jumped from a near one to a far one.
      double slowest = usual.numbers(path);
      for (const Requests& region : workload.before().regions)
        slowest = std::fmax(slowest, region.kinds[kind.name].numbers(path) / 1.5);
      if (kind.ok >= 20 && usual.ok >= 20 && kind.numbers(path) > 2 * slowest)
        found.push_back({workload.name, path, phase, kind.name});
    }
    if (found.size() == kinds.size() && !found.empty() &&
        workload.phases[phase].numbers(found[0].path) >
            1.5 * workload.before().numbers(found[0].path))
      found[0].kind.clear();
    if (!found.empty()) return found[0];
  }
  return std::nullopt;
}

class HarmList {
 public:
  explicit HarmList(const Summary& run) : run_(run) {}

  std::vector<RunHarm> all() {
    add_lost_writes();
    for (const Episode& each : run_.diagnosis.episodes) {
      const auto is_larger = [&](const Episode& other) { return outnumbers(other, each, run_); };
      if (std::ranges::any_of(run_.diagnosis.episodes, is_larger)) continue;
      if (fails_requests(each) || (holds_requests(each, run_) && !is_echo(each, run_)))
        add_failures(each);
    }
    for (const Workload& each : run_.workloads) add_other_failures(each);
    for (const Service& each : run_.services) add_counts(each);
    for (const Workload& each : run_.workloads) add_wrong_answers(each);
    add_violation();
    for (const Service& each : run_.services) add_replication_backlog(each);
    for (const Episode& each : run_.diagnosis.episodes) {
      if (each.is(SymptomKind::lag))
        attach(add(HarmClass::backlog, {each.of, each.symptom.metric}), each);
      else if (each.is(SymptomKind::latency) && !fails_requests(each))
        add_slowness(each);
    }
    for (const Workload& each : run_.workloads) add_slow_phase(each);
    for (RunHarm& each : all_) {
      // Updates that are lost without a fault are counted, and so grow with the length of a run.
      const double before = each.quantity.before().value_in(run_);
      each.is_usual = !run_.faults.empty() &&
                      (each.harm == "lost_updates"
                           ? before > 0
                           : each.group == HarmClass::wrong_answers && before > each.value / 1.5);
    }
    cold_sort(all_, {}, [](const RunHarm& each) {
      return std::tuple(each.is_trifle, each.is_usual, each.group);
    });
    return std::move(all_);
  }

 private:
  RunHarm& add(HarmClass group, const MetricRef& quantity, const Cause& cause = {"", "unknown"}) {
    RunHarm& harm = all_.emplace_back();
    harm.name = harm_name(quantity.path, quantity.of);
    harm.harm = quantity.path;
    harm.value = quantity.value_in(run_);
    harm.group = group;
    harm.scope = {run_.warmup, run_.duration};
    for (const Summary::Phase& each : run_.phases) {
      if (each.name == quantity.phase) harm.scope = {each.from, each.to};
    }
    if (!quantity.kind.empty()) harm.scope.kinds = {quantity.kind};
    harm.quantity = quantity;
    harm.cause = cause;
    return harm;
  }

  void attach(RunHarm& harm, const Episode& episode) const {
    const Symptom& symptom = episode.symptom;
    harm.episode = &episode;
    harm.scope = {episode.from, episode.to, episode.ongoing, symptom.kinds,
                  symptom.sides.empty() ? symptom.regions : symptom.sides};
    harm.cause = cause_of(episode);
    const bool is_small =
        (symptom.affected < trifle_share * harm.quantity.requests_in(run_).operations ||
         (symptom.affected < 3 && harm.group != HarmClass::backlog)) &&
        !(symptom.outage > 1);
    harm.is_trifle = episode.trigger.kind == "start" || (is_small && !starts_with_event(episode));
  }

  bool has_harm(HarmClass group, const std::string& of) const {
    return std::ranges::any_of(all_, [&](const RunHarm& each) {
      return each.group == group && each.quantity.of == of && !each.is_trifle;
    });
  }

  void add_lost_writes() {
    if (run_.total("lost_writes") > 0) {
      const Service& worst = *std::ranges::max_element(run_.services, {}, [](const Service& each) {
        return each.all().lost_writes.value_or(0);
      });
      const bool is_in_store = 2 * run_.writes_never_stored() <= run_.total("lost_writes");
      add(HarmClass::loss, {"", "lost_writes"}, {is_in_store ? worst.name : "", "loss"});
    }
    for (const Workload& each : run_.workloads) {
      if (each.all().lost_updates > 0)
        add(HarmClass::loss, {each.name, "lost_updates"}, {each.target, "loss"});
    }
  }

  void add_failures(const Episode& episode) {
    const Workload& workload = run_.workloads[episode.of];
    const Outage outage = run_.longest_outage(workload);
    // An outage stands for the failures only if most of them lie in it.
    const Requests& phase = workload.phases[phase_of(episode, run_)];
    const bool is_outage =
        (episode.symptom.outage > 0 && !episode.hit_other_kinds) || outage.keys < 1;
    const bool is_most = outage.length > episode.length * episode.symptom.value.value_or(0) / 2 ||
                         !episode.is(SymptomKind::errors);
    RunHarm& harm = add(HarmClass::failures, {workload.name, "availability", phase.name});
    attach(harm, episode);
    if (!is_outage || !is_most) return;
    harm.quantity = {workload.name, "outage.longest"};
    harm.name = harm_name(harm.harm = harm.quantity.path, workload.name);
    harm.value = episode.symptom.outage > 0 ? episode.symptom.outage : outage.length;
  }

  /// These have no episode: aborts, degraded answers, and the failures of old results.
  void add_other_failures(const Workload& workload) {
    const Requests& worst = workload.worst_phase();
    const bool has_episode = std::ranges::any_of(all_, [&](const RunHarm& each) {
      return each.group == HarmClass::failures && each.quantity.of == workload.name;
    });
    if (!has_episode && worst.availability < 0.999)
      add(HarmClass::failures, {workload.name, "availability", worst.name});
    for (const Conflicts& each : run_.diagnosis.conflicts) {
      if (each.of != workload.name) continue;
      add(HarmClass::failures, {each.of, "aborts"},
          {each.verdict.of, "conflict", abort_cause(run_, each.verdict.of)})
          .is_trifle = each.affected < trifle_share * workload.all().operations;
    }
    if (const Measured share = workload.all().numbers("degraded_fraction"); share > 0)
      add(HarmClass::failures, {workload.name, "degraded_fraction"}).is_trifle =
          share < trifle_share;
  }

  /// A count that a model warns of is a harm.
  void add_counts(const Service& service) {
    static const Names losses = paths_of_view("losses");
    for (const MonitorFinding& each : service.findings) {
      if (each.tone != Tone::bad || each.caveat) continue;
      for (const std::string& metric : each.quotes) {
        if (service.metrics[metric].type != "counter" || !(service.all().numbers(metric) > 0))
          continue;
        const bool is_loss = std::ranges::contains(losses, metric);
        add(is_loss ? HarmClass::loss : HarmClass::wrong_answers, {service.name, metric},
            {service.name, "monitor",
             metric == "lost_records" ? service.record_loss_risk : each.causes(metric)});
      }
    }
  }

  void add_wrong_answers(const Workload& workload) {
    if (workload.all().numbers("write_skews") > 0)
      add(HarmClass::wrong_answers, {workload.name, "write_skews"},
          {workload.target, "isolation", run_.isolation("skews_because")});
    const Requests& stalest = workload.stalest_phase();
    if (!(stalest.stale_fraction > 0)) return;
    const Episode* own = nullptr;
    for (const std::string& phase : {stalest.name, std::string("all")}) {
      for (const Episode* each : run_.episodes_in(phase)) {
        if (own == nullptr && each->stale && each->of == workload.name) own = each;
      }
    }
    const auto add_own = [&](const MetricRef& quantity) -> RunHarm& {
      RunHarm& harm = add(HarmClass::wrong_answers, quantity);
      if (run_.diagnosis.stale.contains(workload.name))
        harm.cause = {run_.diagnosis.stale(workload.name).of, "stale"};
      if (own != nullptr) attach(harm, *own);
      harm.is_trifle = false;
      return harm;
    };
    for (const char* metric : {"missed_own_writes", "backward_reads"}) {
      if (workload.all().numbers(metric) > 0) add_own({workload.name, metric});
    }
    add_own({workload.name, "stale_fraction", stalest.name}).is_trifle =
        stalest.stale_fraction < trifle_share &&
        (own == nullptr || stalest.name == "all" || !starts_with_event(*own) ||
         stalest.stale_fraction < min_told_staleness);
  }

  /// Stale reads already tell of the check that they violate.
  void add_violation() {
    if (std::ranges::contains(all_, "stale_fraction", &Harm::harm)) return;
    // What a level allows has a count of its own, or is in the verdict.
    const Check* const promised = run_.isolation_check(run_.isolation("promises"));
    if (promised != nullptr && !promised->violated() &&
        std::ranges::any_of(all_, [](const RunHarm& each) {
          return each.harm == "lost_updates" || each.harm == "write_skews";
        }))
      return;
    for (const Check& each : run_.checks) {
      if (!each.violated() || !each.service.empty() || each.model() == "convergence") continue;
      RunHarm& harm = add(HarmClass::wrong_answers, {each.subject, "checks"});
      harm.value = 1;
      // Where the settings allow stale reads, too few were wrong to be counted.
      harm.is_trifle = !run_.risk("stale_reads").empty() || run_.total("hit_ratio").known();
      return;
    }
  }

  void add_replication_backlog(const Service& service) {
    const auto& backlog = service.apply_backlog;
    if (!backlog || !(backlog->apply_rate < backlog->write_rate)) return;
    const std::string text =
        fmt::format("{} applied only {} of {} writes/s", backlog->node,
                    wording::rounded(backlog->apply_rate), wording::rounded(backlog->write_rate));
    add(HarmClass::backlog, {service.name, "replication_lag_max"},
        {service.name, "apply", text, backlog->lacked_cpu ? "" : "apply_work, apply_threads"})
        .scope = {backlog->from, backlog->caught_up, !backlog->caught_up.known()};
  }

  void add_slowness(const Episode& episode) {
    if (holds_requests(episode, run_) || is_echo(episode, run_) || is_minor_slowness(episode, run_))
      return;
    attach(add(HarmClass::slowness, risen_percentile(episode, run_)), episode);
  }

  /// Requests may be slower throughout a fault without making an episode.
  void add_slow_phase(const Workload& workload) {
    for (const Requests& phase : workload.phases) {
      auto risen = doubled(workload, phase.name, {"p50"});
      if (!risen && phase.ok >= 500 && !has_harm(HarmClass::failures, workload.name) &&
          phase.latency.p99 > tail_rise * workload.before().latency.p99)
        risen = doubled(workload, phase.name, {"p90", "p99"});
      // The few requests that are served in an outage say nothing about latency.
      if (!risen || !is_during_or_after_fault(phase.name) ||
          (risen->kind.empty() ? phase : phase.kinds[risen->kind]).availability < 0.25 ||
          has_harm(HarmClass::slowness, workload.name))
        continue;
      const MetricRef usual = risen->before();
      if (run_.loses_nodes() && risen->value_in(run_) - usual.value_in(run_) < 0.005) continue;
      add(HarmClass::slowness, *risen, latency_cause(run_, *risen, run_, usual));
    }
  }

  const Summary& run_;
  std::vector<RunHarm> all_;
};

}  // namespace

const Requests& MetricRef::requests_in(const Summary& run) const {
  const Requests& whole = run.workloads[of].phases[phase];
  if (!tenant.empty()) return whole.tenants[tenant];
  const Requests& all = region.empty() ? whole : whole.regions[region];
  return kind.empty() ? all : all.kinds[kind];
}

Measured MetricRef::value_in(const Summary& run) const {
  if (of.empty()) return run.total(path);
  if (run.services.contains(of) && !run.workloads.contains(of))
    return run.services[of].phases[phase].numbers(path);
  if (!run.workloads.contains(of)) return 0;
  if (path == "availability") return requests_in(run).availability.complement();
  if (path == "outage.longest") return run.longest_outage(run.workloads[of]).length;
  if (path != "aborts") return requests_in(run).numbers(path);
  const auto aborted = std::ranges::find(run.diagnosis.conflicts, of, &Conflicts::of);
  if (aborted == run.diagnosis.conflicts.end()) return 0;
  // The diagnosis covers the first trial only, and the store's count covers all.
  const bool is_counted =
      !run.isolation("level").empty() && !(requests_in(run).numbers("attempts") > 1);
  return is_counted ? run.services[aborted->verdict.of].all().numbers("aborts")
                    : Measured(aborted->affected.value);
}

MetricRef risen_percentile(const Episode& episode, const Summary& run) {
  const std::string phase = phase_of(episode, run);
  const Workload& workload = run.workloads[episode.of];
  // An episode moves no percentile that lies below all its requests.
  const bool is_broad = episode.symptom.affected > 0.02 * workload.phases[phase].ok;
  const auto risen = is_broad ? doubled(workload, phase, {"p50", "p90"}) : std::nullopt;
  return risen.value_or(MetricRef{episode.of, "latency.p99", phase});
}

std::string abort_cause(const Summary& run, const std::string& service) {
  const ServicePhase& store = run.services[service].all();
  if (run.isolation("level").empty()) return "they conflicted with other requests in " + service;
  const bool by_deadlock = run.isolation("aborts_because").empty() ||
                           2 * store.numbers("deadlocks") > store.numbers("aborts");
  return by_deadlock ? "they deadlocked: " + run.isolation("deadlocks_because")
                     : run.isolation("aborts_because");
}

std::vector<RunHarm> harms_of(const Summary& run) { return HarmList(run).all(); }

bool is_told_by_failures(const Episode& episode) {
  return !episode.reasons.empty() && !episode.reasons[0].length.known() && !episode.causes.empty();
}

std::vector<Cause> distinct_causes(const Episode& episode) {
  std::vector<Cause> causes;
  for (const Cause& each : is_told_by_failures(episode) ? episode.causes : episode.reasons) {
    if (causes.empty() || causes.back().text != each.text || each.length.known()) {
      causes.push_back(each);
      continue;
    }
    Cause& both = causes.back();
    both.setting += (both.setting.empty() || each.setting.empty() ? "" : ", ") + each.setting;
    both.share = both.share + each.share;
  }
  return causes;
}

Cause largest_cause(const Episode& episode) {
  return std::ranges::max(distinct_causes(episode), {},
                          [](const Cause& each) { return each.share.value; });
}

bool is_minor_slowness(const Episode& episode, const Summary& run) {
  if (!episode.is(SymptomKind::latency) || episode.limit || episode.symptom.outage > 0)
    return false;
  const Workload& workload = run.workloads[episode.of];
  const Requests& phase = workload.phases[phase_of(episode, run)];
  return (run.loses_nodes() && episode.symptom.value - episode.symptom.usual < 0.005) ||
         (episode.symptom.affected < trifle_share * phase.ok && !fails_requests(episode) &&
          phase.latency.p99 > tail_rise * workload.before().latency.p99);
}

}  // namespace faultline::summary
