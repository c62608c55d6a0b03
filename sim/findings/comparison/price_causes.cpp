// Why a compared run is worse than another in one dimension.
#include <algorithm>

#include "sim/findings/comparison/dimensions.hpp"
#include "sim/findings/topics.hpp"
#include "sim/scenario/fault/phase_names.hpp"

namespace faultline::findings {
namespace {

const std::vector<summary::Cause>& causes_in(const Episode& episode) {
  return episode.causes.empty() ? episode.reasons : episode.causes;
}

/// A cause with a smaller share of its episode differs between runs by chance too.
constexpr double large_share = 0.2;

/// The requests that each cause hit in the workload and the phase of a metric.
summary::Keyed<double> affected_by_cause(const Summary& run,
                                         const summary::ComparedMetric& metric) {
  summary::Keyed<double> affected;
  for (const Episode* each : run.episodes_in(metric.phase)) {
    if (each->of != metric.of) continue;
    for (const summary::Cause& cause : causes_in(*each)) affected[cause.reason] += cause.affected;
  }
  return affected;
}

/// Names the limit, and says so if it got more requests than in `best`.
std::string limit_cause(const Limit& limit, const Summary& run, const Summary& best,
                        const summary::ComparedMetric& metric) {
  const auto load = [&](const Summary& of) {
    return of.services[limit.of].phases[metric.phase].request_rate /
           of.workloads[metric.of].phases[metric.phase].operations;
  };
  const double times = load(run) / load(best);
  return limit_clause(limit) +
         (times >= 1.5 && std::isfinite(times)
              ? fmt::format(", with {} times as many requests", wording::rounded(times, 2))
              : "");
}

/// A small cause, such as one stage of a failover, if it has most of the `excess` of an episode.
const summary::Cause* chance_cause(const Episode& episode, const auto& excess) {
  if (episode.causes.empty()) return nullptr;
  const summary::Cause& most = *std::ranges::max_element(episode.causes, {}, excess);
  double gap = 0;
  for (const summary::Cause& cause : episode.causes) gap += std::max(0.0, excess(cause));
  return most.share < large_share && excess(most) > gap / 2 && !most.text.empty() ? &most : nullptr;
}

/// Of the first episode of that kind that hit enough requests to explain the metric. A cause that
/// `best` suffers as much explains no difference.
std::string episode_cause(const Summary& run, const Summary& best,
                          const summary::ComparedMetric& metric, std::string_view topic) {
  const bool failures = topic != "latency";
  const double min_share = failures ? 0.001 : (metric.path.ends_with("p99") ? 0.005 : 0.25);
  const auto shared = &best == &run ? summary::Keyed<double>() : affected_by_cause(best, metric);
  const auto excess = [&](const summary::Cause& cause) {
    return cause.affected - shared(cause.reason);
  };
  const auto weight = [&](const summary::Cause& cause) {
    return std::pair(excess(cause) > 0 && cause.share >= large_share, excess(cause));
  };
  for (const Episode* each : run.episodes_in(metric.phase)) {
    const bool fails = each->is(SymptomKind::errors) || each->symptom.outage > 0;
    if (each->of != metric.of || !(fails || (!failures && each->is(SymptomKind::latency))) ||
        each->symptom.affected <
            min_share * run.workloads[metric.of].phases[metric.phase].operations)
      continue;
    if (topic == "availability" && &best != &run && !run.trials.known()) {
      if (const auto* cause = chance_cause(*each, excess))
        return "most of the difference may be chance, as " + with_setting(*cause);
    }
    const auto main = std::ranges::max_element(causes_in(*each), {}, weight);
    const auto is_filled = [](const Episode* other) { return other->filled.has_value(); };
    if (const auto& pool = each->filled;
        pool && !each->limit && std::ranges::none_of(best.episodes_in(metric.phase), is_filled))
      return fmt::format("waiting requests took up the {} of {}, which shut out others", pool->noun,
                         pool->of);
    if (!each->reasons.empty() && main->reason != "limit" && !main->text.empty())
      return (main->share < 0.5 ? "in part, " : "") + with_setting(*main);
    if (const auto& more = each->amplifier; more && each->metastable)
      return fmt::format("{} kept the load on {} at {} times the usual", more->text, more->of,
                         wording::rounded(more->factor, 2));
    if (each->limit) return limit_cause(*each->limit, run, best, metric);
    if (each->trigger.retransmitted) return "requests waited for TCP to retransmit lost packets";
    return fails ? failure_text(each->delay) : "";
  }
  return "";
}

double time_in(const Workload::Path& path, const std::string& service,
               Measured Workload::Hop::*part = &Workload::Hop::work) {
  const auto hop = std::ranges::find(path.hops, service, &Workload::Hop::service);
  return hop == path.hops.end() ? 0 : ((*hop).*part).value;
}

/// The part of a request's path that has most of the difference. A part that exceeds the `gap` in
/// the metric by far is that of other requests, or is made up for elsewhere.
std::string slower_hop(const Workload::Path& slow, const Workload::Path& fast, double gap) {
  for (const Workload::Hop& hop : slow.hops) {
    for (const auto& [part, place] : {std::pair(&Workload::Hop::queue, "queueing for "),
                                      std::pair(&Workload::Hop::network, "on the network to "),
                                      std::pair(&Workload::Hop::work, "in ")}) {
      const double more = hop.*part - time_in(fast, hop.service, part);
      if (slow.total > 1.1 * fast.total && more > (slow.total - fast.total) / 2 && more < 3 * gap)
        return fmt::format("requests spend {} more {}{}", wording::duration(more), place,
                           hop.service);
    }
  }
  return "";
}

/// The slow requests of an episode explain a mean or a tail, though the median has none of them.
std::string slow_share(const Summary& run, const summary::ComparedMetric& metric) {
  for (const Episode* each : run.episodes_in(metric.phase)) {
    const auto& symptom = each->symptom;
    if (each->of == metric.of && each->is(SymptomKind::latency) && each->delay.is_decisive() &&
        symptom.affected > 0.1 * run.workloads[metric.of].phases[metric.phase].operations)
      return fmt::format("{} of requests took about {}, mostly {}",
                         wording::whole_percent(symptom.affected / symptom.operations),
                         wording::duration(symptom.value), place_of_delay(each->delay));
  }
  return "";
}

/// Adds to a cause that the best run answers more reads from a cache.
std::string with_misses(std::string cause, const Summary& run, const Summary& best) {
  for (const Service& cache : best.services) {
    const Measured better = cache.all().numbers("hit_ratio");
    const Measured own = run.services[cache.name].all().numbers("hit_ratio");
    if (cause.empty() || !(better > own.value_or(has_cache(run) ? 1 : 0) + 0.02)) continue;
    return cause + (own.known()
                        ? fmt::format(", with a hit ratio of {} instead of {}",
                                      wording::whole_percent(own), wording::whole_percent(better))
                        : fmt::format(", without {} to answer {} of reads", cache.name,
                                      wording::whole_percent(better)));
  }
  return cause;
}

std::string latency_cause(const Summary& run, const Summary& best,
                          const summary::ComparedMetric& metric) {
  if (std::string cause = episode_cause(run, best, metric, "latency"); !cause.empty()) return cause;
  if (const auto limit = run.limit_in(metric.phase)) return limit_cause(*limit, run, best, metric);
  const Workload& slow = run.workloads[metric.of];
  const Workload& fast = best.workloads[metric.of];
  const bool is_tail = metric.path.ends_with("p99");
  const auto path = is_tail ? &Workload::Paths::p99 : &Workload::Paths::p50;
  const Workload::Path& slow_path = slow.latency_by_hop(metric.phase).*path;
  const Workload::Path& fast_path = fast.latency_by_hop(metric.phase).*path;
  const double gap = metric.value_of(run) - metric.value_of(best);
  Names waits;
  for (const Service& store : run.services) {
    // A server sees the read before a write as one more request.
    if (store.keeps_siblings && !best.services[store.name].keeps_siblings &&
        metric.path.starts_with("kinds.put") &&
        store.all().requests > slow.all().operations + slow.all().kinds["put"].operations / 2)
      waits.emplace_back("clients read and merge siblings before they write");
    for (const auto& [kind, what] : store.waits_for) {
      const auto latency = [&, name = kind](const Workload& of) {
        const Requests& phase = of.phases[metric.phase];
        const Requests& own = phase.kinds.contains(name) ? phase.kinds[name] : phase;
        return is_tail ? own.latency.p99 : own.latency.p50;
      };
      const bool is_other_kind =
          metric.path.starts_with("kinds.") && !metric.path.starts_with("kinds." + kind);
      // Two systems also differ in how they route a read, which is no time in the store.
      if (kind == "get" && store.preset != best.services[store.name].preset &&
          !(time_in(slow_path, store.name) - time_in(fast_path, store.name) > gap / 2))
        continue;
      if (!is_other_kind && best.services.contains(store.name) &&
          what != best.services[store.name].waits_for(kind) && latency(slow) > 1.25 * latency(fast))
        waits.push_back(wording::operations_of_kind(kind) + " wait for " + what);
    }
  }
  if (waits.empty()) {
    if (std::string cause = slow_share(run, metric); !cause.empty()) return cause;
    return with_misses(slower_hop(slow_path, fast_path, gap), run, best);
  }
  const double trip = run.measured.front().region_round_trip;
  const bool is_far = trip > 0 && gap > 0.8 * trip && !is_during_or_after_fault(metric.phase);
  return wording::listed(waits) + (is_far ? ", which means crossing regions" : "");
}

/// Where the stale reads of a workload came from, or those of any workload if none is named.
std::string staleness_cause(const Summary& run, const summary::ComparedMetric& metric) {
  const auto is_meant = [&](const std::string& of) { return metric.of.empty() || of == metric.of; };
  for (const std::string& phase : {metric.phase, std::string("all")}) {
    for (const Episode* each : run.episodes_in(phase)) {
      if (each->stale && is_meant(each->of)) return stale_cause_text(*each->stale);
    }
  }
  for (const auto& [workload, source] : run.diagnosis.stale) {
    if (is_meant(workload)) return stale_cause_text(source);
  }
  return "";
}

}  // namespace

std::string cause_of_price(const Dimension& dimension, const Summary& run, const Summary& best) {
  const std::string& topic = dimension.topic;
  const summary::ComparedMetric& metric = dimension.metric;
  if (topic == "outage" || topic == "availability") return episode_cause(run, best, metric, topic);
  if (topic == "latency") return latency_cause(run, best, metric);
  if (topic == "load") {
    const auto& busiest = run.bottlenecks(run.billed_phase());
    if (busiest.empty() || (!metric.path.empty() && !busiest[0].saturated)) return "";
    if (busiest[0].resource == "apply_threads")
      return "above that, its leader may still answer, but its replicas fall ever further behind "
             "(apply_threads)";
    return with_misses(fmt::format("the limit is {} ({} at this load)", busiest[0].of,
                                   resource_in_use(busiest[0])),
                       run, best);
  }
  if (topic == "losses") {
    if (const auto own = finding_of_losses(run);
        own && own->id == "lost_updates" && metric.path == "lost_updates")
      return own->cause;
    if (!(run.total("lost_writes") > 0)) return metric.path.empty() ? run.risk("lost_writes") : "";
    if (2 * run.writes_never_stored() > run.total("lost_writes"))
      return "they were acknowledged before they had reached the store";
    const auto losers = ranking(
        run.services, [](const Service& each) { return each.all().numbers("lost_writes"); });
    summary::LossCause loss = run.diagnosis.losses(losers[0]->name);
    if (loss.cause == LossKind::conflict) loss.because.clear();
    return loss_cause_text(loss);
  }
  if (topic == "staleness" || topic == "guarantee") {
    // Settings explain what can happen. Only the diagnosis explains what did happen.
    if (topic != "staleness" || !metric.path.empty()) return staleness_cause(run, metric);
    return run.risk(run.risk("stale_reads").empty() ? "split_brain" : "stale_reads");
  }
  const Service& service = run.services[metric.of];
  if (metric.path == "lost_records" && !service.record_loss_risk.empty())
    return service.record_loss_risk;
  for (const summary::MonitorFinding& each : service.findings) {
    if (each.causes.contains(metric.path)) return each.causes(metric.path);
  }
  return "";
}

}  // namespace faultline::findings
