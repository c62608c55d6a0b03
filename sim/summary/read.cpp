#include "sim/summary/read.hpp"

#include <algorithm>
#include <cmath>
#include <set>

#include "sim/model/event_kind.hpp"
#include "sim/record/record_json.hpp"
#include "sim/run/wording.hpp"
#include "sim/scenario/json/document.hpp"
#include "sim/summary/legacy.hpp"
#include "sim/summary/look_up.hpp"
#include "sim/summary/run_harms.hpp"

namespace faultline::summary {
namespace {

/// Estimates are the trials' own. All else is the first trial's, but for what monitors found.
Summary read_trials(const Json& trials) {
  Json merged = trials;
  for (const auto& [key, value] : member_at(trials, {"first_trial"}).items())
    merged[key].merge_patch(value);
  if (trials.contains("monitors")) merged["services"].merge_patch(trials["monitors"]);
  auto run = read_record<Summary>(merged);
  if (run.phases.empty()) {  // The trials of release 0.1 have no outline of the first trial.
    for (const Requests& each : run.workloads.front().phases) {
      if (each.name != "all") run.phases.push_back({each.name, {}, {}});
    }
  }
  // trials.json has no list of outages, only those of each phase.
  for (Workload& each : run.workloads) each.outages = each.all().outage_groups();
  for (Pacelc& each : run.measured) {
    const Json& classes = member_at(trials, {"measured", each.name, "classes"});  // "PA/EL": 20
    // A letter is known if all trials agree on it.
    const auto letter = [&](std::size_t at) {
      std::set<char> letters;
      for (const auto& [word, count] : classes.items())
        letters.insert(word.size() > at ? word[at] : '?');
      return letters.size() == 1 && !letters.contains('?') ? std::string(1, *letters.begin()) : "";
    };
    each.partition = letter(1);
    each.otherwise = letter(4);
  }
  for (Check& check : run.checks) {
    const Json& counts = member_at(trials, {"checks", check.name});
    if (number_at(counts, {"unknown"}) == 0)
      check.verdict =
          counts.contains("valid_in_sample") ? Verdict::valid_in_sample : Verdict::valid;
    if (check.invalid > 0) check.verdict = Verdict::invalid;
  }
  return run;
}

/// Collects why metrics have no confidence interval, by paths such as "latency.p99".
void read_reasons(const Json& intervals, const std::string& path, Keyed<std::string>& reasons) {
  if (!intervals.is_object()) return;
  if (intervals.contains("why")) reasons[path] = string_at(intervals, {"why"});
  for (const auto& [name, each] : intervals.items())
    read_reasons(each, path.empty() ? name : fmt::format("{}.{}", path, name), reasons);
}

void complete_service(Service& service, const Summary& run, const Json& result) {
  const Json& json = member_at(result, {"services", service.name});
  service.keeps_data = member_at(json, {"claims"}).is_object();
  service.full_nodes = number_at(result, {"extrapolation", "services", service.name, "full_nodes"});
  for (const Json& event : member_at(result, {"events"})) {
    if (string_at(event, {"event"}) == EventKind::leader_elected.name &&
        string_at(event, {"service"}) == service.name)
      service.elections.push_back({string_at(event, {"node"}), number_at(event, {"at"})});
  }
  if (number_at(result, {"events_omitted"}) > 0) service.elections.clear();
  for (const Json& part : member_at(json, {"parts"})) {
    for (const auto& [metric, value] : member_at(part, {"at_end"}).items()) {
      if (!std::ranges::contains(service.part_metrics, metric))
        service.part_metrics.push_back(metric);
    }
  }
  for (const std::string& name : service.upstream) {
    if (run.services[name].parts && member_at(json, {"calls", "all", name}).is_null())
      service.untraced.push_back(name);
  }
  if (json.contains("nodes")) {
    const double nodes = static_cast<double>(json["nodes"].size()) - json.value("spare_nodes", 0.0);
    service.size = json.contains("part_of") || json.contains("controller") || service.embedded
                       ? 0
                       : json.value("hosts", json.value("initial_size", nodes));
  }
  for (MonitorFinding& finding : service.findings) {
    if (!finding.quotes.empty()) continue;
    for (std::size_t at = 0; (at = finding.text.find('{', at)) != std::string::npos;) {
      ++at;
      const std::string name = finding.text.substr(at, finding.text.find('}', at) - at);
      if (std::ranges::contains(service.figures, name)) finding.quotes.push_back(name);
    }
  }
  if (!service.preset) recover_legacy_fields(service);
  if (const auto first = service.assumes.begin(); first != service.assumes.end())
    service.preset_assumes = fmt::format("{} ({})", first->second, first->first);
  // A preset that uses no CPU time is a managed service, whose limits are quotas.
  const ServicePhase& all = service.all();
  service.needs_no_cpu = all.request_rate > 0 && !(all.cpu_utilisation > 0) &&
                         !(all.thread_utilisation > 0) && service.preset.value_or("").empty();
}

/// If a disk or an uplink is the limit of a service that costs no CPU time, its CPU might have
/// saturated first.
template <class Resource>
void add_basis(Resource& limit, const Summary& run) {
  limit.basis = run.basis_of(limit.rests_on, limit.saturated);
  if ((limit.resource == "disk" || limit.resource == "network") &&
      run.services[limit.of].needs_no_cpu)
    limit.basis.no_cpu = {limit.of};
}

void complete_limit(Limit& limit, const Summary& run) {
  limit.has_room = limit.capacity > 0 && limit.utilisation < (limit.refused > 0 ? 0.8 : 0.85);
  add_basis(limit, run);
  if (limit.resource == "locks") limit.lock_hold = run.lock_hold(limit.of);
  if (!limit.lock_hold) limit.hot_shard = run.diagnosis.sharding[limit.of].hot_shard;
  for (const SettingRef& setting : limit.settings) {
    if (limit.basis.preset.empty())
      limit.basis.preset = run.services[setting.of].assumes(setting.name);
  }
}

std::optional<Episode::HotPartition> hot_partition_of(const Episode& lag, const Summary& run) {
  const Service& group = run.services[lag.of];
  if (!lag.limit || lag.limit->resource != "concurrency" || lag.limit->of != lag.of ||
      !lag.trigger.kind.empty() || !lag.ongoing || !group.parts)
    return std::nullopt;
  std::vector<Episode::HotPartition> hot;
  for (const Service::Part& part : *group.parts) {
    const double rate =
        (part.at_end("consumer_lag") + part.at_end("committed_offset")) / run.duration;
    if (rate > group.all().request_rate_max)
      hot.push_back({part.name, rate, group.all().request_rate_max});
  }
  return hot.size() == 1 ? std::optional(hot.front()) : std::nullopt;
}

/// A symptom names only the group with the longest outage.
void add_extent(Episode& episode, const Workload& workload) {
  const Symptom& symptom = episode.symptom;
  if (!(symptom.outage > 0)) {
    for (const OutageGroup& each : workload.outages) {
      if (each.kind.empty() && !each.place().empty() && symptom.value < 0.9 &&
          each.longest > symptom.full_outage + 1 && each.longest_from < episode.to &&
          each.longest_from + each.longest / 2 > episode.from)
        episode.outage_elsewhere = std::fmax(episode.outage_elsewhere, each.longest);
    }
    return;
  }
  const Names& places = symptom.sides.empty() ? symptom.regions : symptom.sides;
  for (const OutageGroup& each : workload.outages) {
    const std::string& place = symptom.sides.empty() ? each.region : each.side;
    if (!places.empty() && !place.empty() && !std::ranges::contains(places, place) &&
        (each.kind.empty() || std::ranges::contains(symptom.kinds, each.kind)) &&
        each.longest_from < episode.to && each.longest_from + each.longest > episode.from)
      episode.outage_elsewhere = std::fmax(episode.outage_elsewhere, each.longest);
  }
  double failed = 0;
  for (const std::string& kind : symptom.kinds)
    failed += workload.all().kinds[kind].operations * (1 - workload.all().kinds[kind].availability);
  episode.hit_other_kinds = episode.is(SymptomKind::errors) && places.empty() && failed > 0 &&
                            5 * failed < symptom.affected;
}

/// Stretches are drawn around failures, so the availability within them is below that of their
/// time.
void add_phase(Episode& episode, const Summary& run) {
  if (!episode.is(SymptomKind::errors) || !(episode.times > 1)) return;
  for (const Summary::Phase& phase : run.phases) {
    const Requests& all =
        run.workloads[episode.of].phases[run.phases.size() > 1 ? phase.name : "all"];
    const double failed = all.operations * (1 - all.availability);
    if (phase.from < episode.to && episode.from < phase.to &&
        std::abs(failed - episode.symptom.affected) <= 0.1 * failed)
      std::tie(episode.phase_served, episode.phase_from, episode.phase_to) =
          std::tuple(all.availability, phase.from, phase.to);
  }
}

/// Requests that wait for locks can fill a pool, which then refuses those that need no lock.
void add_filled_pool(Episode& episode, const Summary& run) {
  if (!episode.limit || episode.limit->resource != "locks" || !episode.is(SymptomKind::errors))
    return;
  for (const Limit& each : run.resources("all")) {
    if (each.of == episode.limit->of && each.capacity > 0 &&
        2 * each.refused > episode.symptom.affected)
      episode.filled = each;
  }
}

/// A percentile of a phase describes only an episode that lasted for most of that phase.
void add_rise(Episode& episode, const Summary& run) {
  if (!episode.is(SymptomKind::latency) || episode.length < 1) return;
  // The percentiles of a phase with an outage have the requests that waited for its end.
  if (std::ranges::any_of(run.diagnosis.episodes, [&](const Episode& each) {
        return each.of == episode.of && each.symptom.outage > 0 &&
               each.trigger.fault == episode.trigger.fault;
      }))
    return;
  const MetricRef risen = risen_percentile(episode, run);
  const auto phase = std::ranges::find(run.phases, risen.phase, &Summary::Phase::name);
  const Rise rise{risen.path.substr(risen.path.find('.') + 1), risen.kind,
                  risen.before().value_in(run), risen.value_in(run)};
  if (phase != run.phases.end() && rise.to > 1.5 * rise.from &&
      episode.to - episode.from > 0.7 * (phase->to - phase->from))
    episode.rise = rise;
}

/// Names the other nodes that requests of one kind waited for.
void add_waits(Delay& delay, const std::string& workload, const Names& kinds, const Summary& run) {
  const Named<Requests>& all = run.workloads[workload].all().kinds;
  const std::string kind = kinds.size() == 1 ? kinds[0] : (all.size() == 1 ? all.front().name : "");
  const std::string& what = run.services[delay.of].waits_for(kind);
  if (delay.kind == DelayKind::coordination && !what.empty())
    delay.waits = wording::operations_of_kind(kind) + " wait for " + what;
}

/// If several kinds of request failed, each of the hardest hit has its own wait.
void add_waits(Episode& episode, const Summary& run) {
  add_waits(episode.delay, episode.of, episode.symptom.kinds, run);
  if (!episode.is(SymptomKind::errors) || !episode.delay.waits.empty()) return;
  const Requests& all = run.workloads[episode.of].all();
  Names waits;
  for (const Requests& kind : all.kinds) {
    Delay own = episode.delay;
    add_waits(own, episode.of, {kind.name}, run);
    if (!own.waits.empty() && 1 - kind.availability > 0.8 * (1 - all.availability))
      waits.push_back(own.waits);
  }
  episode.delay.waits = wording::listed(waits);
}

void complete_diagnosis(Summary& run) {
  Diagnosis& diagnosis = run.diagnosis;
  const bool has_tenants = std::ranges::any_of(
      run.workloads, [](const Workload& each) { return !each.all().tenants.empty(); });
  for (Sharding& each : diagnosis.sharding) {
    if (each.hot_shard)
      each.hot_shard->can_salt = run.services[each.name].isolation.empty() && !has_tenants;
  }
  if (diagnosis.paths) {
    for (Path& each : diagnosis.paths->rows)
      add_waits(each.delay, diagnosis.paths->of, each.kind.empty() ? Names() : Names{each.kind},
                run);
  }
  for (auto* limit : {&diagnosis.bottleneck, &diagnosis.busiest}) {
    if (*limit) complete_limit(**limit, run);
  }
  for (Episode& episode : diagnosis.episodes) {
    if (episode.limit) complete_limit(*episode.limit, run);
    episode.guesses = run.guesses.among(episode.rests_on);
    episode.hot_partition = hot_partition_of(episode, run);
    add_filled_pool(episode, run);
    add_extent(episode, run.workloads[episode.of]);
    add_phase(episode, run);
    add_rise(episode, run);
    add_waits(episode, run);
    if (const Measured trip = run.measured[episode.delay.of].region_round_trip;
        !episode.delay.waits.empty() && episode.trigger.kind.empty() &&
        episode.is(SymptomKind::errors) && trip > 0)
      episode.delay.waits +=
          ", and a round trip to another region takes " + wording::duration(trip);
    episode.run_has_faults = !run.faults.empty();
    episode.from_start = episode.from <= run.warmup + 0.001 * run.duration;
    for (const Event& event : episode.events) {  // older results have split brain only here
      if (!event.at.known()) diagnosis.split_brain.push_back(event.service);
    }
  }
  for (const std::string& service : diagnosis.split_brain) {
    if (run.services[service].all().lost_writes > 0) diagnosis.losses[service].split_brain = true;
  }
  for (auto& [phase, resources] : run.resources) {
    for (Limit& each : resources) complete_limit(each, run);
  }
  for (auto& [phase, busiest] : run.bottlenecks) {
    for (Busiest& each : busiest) {
      add_basis(each, run);
      each.resized = run.services[each.of].peak_nodes.known();
    }
  }
}

/// A result from before 0.9 has a count of 0 for what no check could have found.
void forget_unmeasured(Summary& run) {
  for (Workload& workload : run.workloads) {
    for (Requests& phase : workload.phases) {
      if (phase.stale_fraction.known()) continue;
      phase.stale_reads = phase.staleness.time_max = {};
      std::erase_if(phase.numbers,
                    [](const auto& each) { return each.first.starts_with("stale"); });
    }
  }
  for (Service& service : run.services) {
    if (!service.writes_untracked) continue;
    for (ServicePhase& phase : service.phases) {
      phase.lost_writes = phase.rolled_back_writes = phase.discarded_writes = {};
      for (const char* name : {"lost_writes", "rolled_back_writes", "discarded_writes"})
        phase.numbers.erase(name);
    }
  }
}

Summary read_whole(const Json& result) {
  const bool of_trials = result.contains("seeds");
  Summary run = of_trials ? read_trials(result) : read_record<Summary>(result);
  const Json& guesses =
      member_at(of_trials ? member_at(result, {"first_trial"}) : result, {"guesses"});
  run.guesses = read_guesses(guesses);
  read_member(member_at(guesses, {"on_failure"}), "guesses/on_failure", run.on_failure);
  for (Workload& each : run.workloads) {
    read_member(member_at(result, {"workloads", each.name, "side_outages"}),
                "workloads/" + each.name + "/side_outages", each.outages);
    for (auto& [phase, intervals] : each.intervals)
      read_reasons(member_at(result, {"workloads", each.name, "intervals", phase}), "",
                   intervals.why_none);
  }
  for (Service& each : run.services) complete_service(each, run, result);
  for (Check& check : run.checks) {
    if (check.checker.empty()) recover_legacy_fields(check, run);
    check.guaranteed = check.passed() && check.model() == run.services[check.subject].guaranteed;
  }
  forget_unmeasured(run);
  complete_diagnosis(run);
  return run;
}

}  // namespace

Summary read_summary(const Json& result, const std::string& file) {
  try {
    const Json& workloads = member_at(result, {"workloads"});
    if (workloads.empty() ||
        member_at(workloads.front(), {"phases", "all"}).contains("success_fraction"))
      return read_whole(result);
    Json upgraded = result;
    upgrade_availability(upgraded["workloads"]);
    return read_whole(upgraded);
  } catch (const Damaged& damage) {
    throw BadInput(
        {Problem{file, 0, 0, "",
                 fmt::format("is damaged: {} should be {} (run the scenario again)",
                             damage.pointer.empty() ? "it" : damage.pointer, damage.expected)}});
  }
}

Guesses read_guesses(const Json& guesses) {
  Guesses all{string_at(guesses, {"overlay"}), {}};
  for (const auto& [pointer, value] : member_at(guesses, {"open"}).items()) {
    all.open.push_back(
        {pointer, value.dump(), value.contains("delay"), number_at(guesses, {"busiest", pointer})});
  }
  return all;
}

}  // namespace faultline::summary
