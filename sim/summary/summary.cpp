#include "sim/summary/summary.hpp"

#include <algorithm>
#include <functional>

#include "sim/core/cold_sort.hpp"
#include "sim/run/result/caveats.hpp"
#include "sim/run/wording.hpp"
#include "sim/scenario/fault/phase_names.hpp"

namespace faultline::summary {
namespace {

/// The phase in which `value_of` is highest; the whole run if it has only one.
const Requests& highest_phase(const Workload& workload,
                              const std::function<double(const Requests&)>& value_of) {
  const Requests* found = &workload.all();
  double highest = -1;
  for (const Requests& phase : workload.phases) {
    const double value = value_of(phase);
    // If phases are level, the one with a fault says more.
    const bool wins = value > highest || (value == highest && found->name == "before");
    if (phase.name == "all" || workload.phases.size() <= 2 || !wins) continue;
    highest = value;
    found = &phase;
  }
  return *found;
}

/// Results have none for a kind within a place, so that is the place's.
Measured outage_in(const Requests& phase, const OutageGroup& group) {
  if (!group.side.empty()) return phase.sides[group.side].outage.longest;
  if (!group.region.empty()) return phase.regions[group.region].outage.longest;
  return (group.kind.empty() ? phase : phase.kinds[group.kind]).outage.of_all();
}

/// The phase with a fault, or after one, in which the group was out for longest, and how long.
std::pair<std::string, Measured> longest_by_fault(const Workload& workload,
                                                  const OutageGroup& group) {
  std::pair<std::string, Measured> found{
      outage_in(workload.before(), group) > 0 ? "before" : workload.worst_phase().name, 0.0};
  for (const Requests& phase : workload.phases) {
    if (is_during_or_after_fault(phase.name) && outage_in(phase, group) > found.second)
      found = {phase.name, outage_in(phase, group)};
  }
  return found;
}

/// Its longest outage but for that of the start-up, such as a first election.
Measured length_after_start(const Workload& workload, const OutageGroup& group) {
  const bool at_start = group.longest_from.known()
                            ? group.is_start_up()
                            : outage_in(workload.before(), group) >= group.longest;
  return at_start ? longest_by_fault(workload, group).second : group.longest;
}

/// The seconds that a phase and an episode have in common; negative if they are apart.
double overlap_of(const Summary::Phase& phase, const Episode& episode) {
  return std::fmin(phase.to, episode.to) - std::fmax(phase.from, episode.from);
}

/// Adds a metric of the whole run of each workload or service to `sum`.
template <class Owner>
Measured sum_over(const Named<Owner>& owners, const std::string& metric, Measured sum = 0) {
  for (const Owner& each : owners) {
    const Measured own = each.all().numbers(metric);
    if (!own.known()) continue;
    for (const auto part :
         {&Measured::value, &Measured::low, &Measured::high, &Measured::min, &Measured::max})
      sum.*part += own.*part;
  }
  return sum;
}

}  // namespace

bool Requests::understates(const std::string& path) const {
  std::string pointer = "/" + path;
  std::ranges::replace(pointer, '.', '/');
  const auto quantile = quantile_named(Json::json_pointer(pointer));
  return quantile && numbers(path).known() && failures_exceed_tail(success_fraction, *quantile);
}

const Requests& Requests::least_served() const {
  const Requests* least = this;
  for (const auto* groups : {&regions, &sides}) {
    for (const Requests& each : *groups)
      least = each.availability < least->availability ? &each : least;
  }
  return *least;
}

std::vector<OutageGroup> Requests::outage_groups() const {
  std::vector<OutageGroup> groups;
  const auto add = [&](const Requests& of, OutageGroup group) {
    group.longest = of.outage.of_all();
    if (group.longest > 0) groups.push_back(group);
  };
  add(*this, {});
  for (const Requests& each : kinds) add(each, {.kind = each.name});
  for (const Requests& each : regions) add(each, {.region = each.name});
  for (const Requests& each : sides) add(each, {.side = each.name});
  return groups;
}

const Requests& Workload::worst_phase() const {
  // A phase with one or two requests proves little, so each is credited with one more answer.
  return highest_phase(*this, [](const Requests& phase) {
    const double unserved = phase.operations * (1 - phase.availability);
    return phase.availability < 0.999 ? unserved / (phase.operations + 1) : 0;
  });
}

const Requests& Workload::stalest_phase() const {
  const std::function<double(const Requests&)> staleness = &Requests::stale_fraction;
  const Requests& highest = highest_phase(*this, staleness);
  const double near = 0.9 * highest.stale_fraction;
  const double age = all().staleness.time_max;
  const bool is_steady = before().stale_fraction > near && all().stale_fraction > near &&
                         age < 1.5 * before().staleness.time_max;
  // The time before a fault may be too short to show the usual trickle.
  const double seen = before().stale_reads;
  const bool is_chance =
      highest.stale_fraction * before().operations < seen + 2 * std::sqrt(seen) + 3 &&
      age < 2 * before().latency.max;
  return is_steady || is_chance ? all() : highest;
}

Outage Workload::longest_outage() const {
  double longest = 0;
  for (const OutageGroup& group : outages)
    longest = std::fmax(longest, length_after_start(*this, group));
  if (longest == 0) return {};

  std::vector<OutageGroup> groups = outages;
  std::erase_if(groups, [&](const OutageGroup& each) {
    return !is_same_outage(longest, length_after_start(*this, each));
  });
  const auto narrowness = [](const OutageGroup& each) {
    return std::tuple(!each.kind.empty(), !each.side.empty(), !each.region.empty());
  };
  const OutageGroup& widest = *std::ranges::min_element(groups, {}, narrowness);
  Outage outage{0, widest.kind, {}, longest_by_fault(*this, widest).first};
  for (const OutageGroup& each : groups) {
    if (narrowness(each) != narrowness(widest) || each.kind != widest.kind) continue;
    if (!each.place().empty()) outage.places.push_back(each.place());
    outage.length = std::max(outage.length, length_after_start(*this, each));
  }
  double sent = 0;
  const Requests& phase = phases[outage.phase];
  for (const std::string& place : outage.places)
    sent += (widest.side.empty() ? phase.regions : phase.sides)[place].operations;
  if (sent > 0) outage.clients = sent / phase.operations;
  return outage;
}

Measured Workload::longest_outage_in(const std::string& phase) const {
  const Requests::Outages& own = phases[phase].outage;
  if (own.full.known() || !own.longest.known()) return own.longest;
  if (phase == "all") return longest_outage().length;
  Workload alone;
  alone.outages = phases[phase].outage_groups();
  return alone.longest_outage().length;
}

Outage Summary::longest_outage(const Workload& workload) const {
  Outage longest = workload.longest_outage();
  for (const Episode& each : diagnosis.episodes) {
    if (each.of != workload.name || !each.is(SymptomKind::errors) || !each.shards ||
        each.shards->could_serve || each.symptom.outage > 0)
      continue;
    // A result from before 0.9 has only the length of the episode.
    const Measured length = each.shards->outage.known() ? each.shards->outage : each.length;
    if (!(length > longest.length)) continue;
    const Symptom& symptom = each.symptom;
    longest = {length,
               symptom.kinds.size() == 1 ? symptom.kinds[0] : each.shards->kind,
               symptom.sides.empty() ? symptom.regions : symptom.sides,
               workload.worst_phase().name,
               1,
               each.shards->unavailable_keys()};
  }
  if (workload.all().outage.full.known()) longest.length = workload.all().outage.longest;
  return longest;
}

Names Service::headline_metrics() const {
  Names names;
  for (const MetricStyle& each : metrics) {
    if (each.headline) names.push_back(each.name);
  }
  cold_sort(names, {}, [&](const std::string& metric) {
    const MetricStyle& style = metrics[metric];
    return std::tuple(style.unit != "rate", style.unit != "rate" && style.type != "ratio",
                      style.unit != "rate" && style.type == "counter");
  });
  return names;
}

std::string Service::filled_in(const MonitorFinding& finding, const ServicePhase& phase) const {
  std::string text = finding.text;
  for (const std::string& metric : finding.quotes) {
    const std::string placeholder = "{" + metric + "}";
    const bool understated = std::ranges::contains(understated_percentiles("all"), metric);
    const std::string value = (understated ? "at least " : "") +
                              wording::quantity(phase.numbers(metric), metrics[metric].unit);
    for (std::size_t at = 0; (at = text.find(placeholder, at)) != std::string::npos;)
      text.replace(at, placeholder.size(), value);
  }
  return text;
}

Measured Summary::total(const std::string& metric) const {
  const auto counts = [&](const Service& each) { return each.all().numbers(metric).known(); };
  if (std::ranges::none_of(services, counts)) return {};
  if ((metric != "lost_writes" && metric != "rolled_back_writes") || writes_never_stored() == 0)
    return sum_over(services, metric);
  return sum_over(workloads, "rolled_back_writes",
                  metric == "lost_writes" ? sum_over(services, "discarded_writes") : Measured(0));
}

double Summary::losses_found() const {
  double records = 0;  // A broker and each of its consumers count the same ones.
  for (const Service& each : services)
    records = std::fmax(records, each.all().numbers("lost_records"));
  return total("lost_writes").value_or(0) + records;
}

double Summary::writes_never_stored() const {
  const double rest =
      sum_over(workloads, "rolled_back_writes") - sum_over(services, "rolled_back_writes");
  return rest > 1e-6 ? rest : 0;  // Means of trials have rounding errors.
}

Measured Summary::nodes() const {
  double sum = 0;
  for (const Service& each : services)
    sum += each.size > 0 ? std::fmax(each.size, each.peak_nodes) : each.size.value;
  return sum;
}

std::string Summary::risk(const std::string& anomaly) const {
  for (const Service& service : services) {
    if (!service.risk(anomaly).empty()) return service.risk(anomaly);
    if (anomaly == "lost_writes" && !service.record_loss_risk.empty())
      return service.record_loss_risk;
  }
  return "";
}

Measured Summary::capacity() const {
  const std::vector<Busiest>& busiest = bottlenecks(baseline_phase());
  if (busiest.empty() || (baseline_phase() == "all" && !faults.empty())) return {};
  double goodput = 0;
  bool fails = false;  // for another reason than this resource, or in a collapse below its capacity
  for (const Workload& each : workloads) {
    goodput += each.baseline().goodput.value_or(0);
    fails |= busiest[0].saturated ? each.baseline().unknown > 0.01 * each.baseline().operations
                                  : each.baseline().availability < 0.9;
  }
  const Service& owner = services[busiest[0].of];
  if (fails || owner.needs_no_cpu || !owner.preset_assumes.empty() ||
      services_without_cpu().size() == services.size())
    return {};
  if (!busiest[0].saturated) return busiest[0].saturates_at;
  goodput -= busiest[0].follow_up_reads.value_or(0);
  // Consumers and replicas fall behind without slowing their clients down.
  return owner.consumes.empty() && !owner.apply_backlog ? goodput : Measured::unknown;
}

bool Summary::loses_nodes() const {
  return std::ranges::any_of(faults, [](const Fault& each) {
    return each.kind == "crash" || each.kind == "partition" || each.kind == "pause" ||
           each.kind == "region_outage" || each.kind == "random_crashes";
  });
}

const Fault* Summary::site_loss() const {
  for (const Fault& each : faults) {
    const std::string target = each.first_target();
    const bool is_place = !each.hosts.empty() && !std::ranges::contains(each.hosts, target) &&
                          !services.contains(each.first_owner());
    if (each.kind == "region_outage" || (each.kind == "crash" && is_place)) return &each;
  }
  return nullptr;
}

Measured Summary::site_recovery(const Workload& workload) const {
  const Fault* const loss = site_loss();
  for (const auto& [fault, after] : workload.recoveries) {
    if (loss != nullptr && fault == loss->label) return after.known() ? after : Measured(INFINITY);
  }
  return {};
}

bool Summary::has_reads_and_writes() const {
  bool reads = false;
  bool writes = false;
  for (const Workload& workload : workloads) {
    for (const Requests& kind : workload.all().kinds) {
      reads |= kind.name != "put" && kind.name != "insert";
      writes |= kind.name != "get" && kind.name != "scan" && kind.name != "query";
    }
  }
  return reads && writes;
}

const Check* Summary::strongest_check(const std::string& service) const {
  // No level of SQL guarantees more.
  if (!services[service].isolation.empty()) return isolation_check("serializable");
  for (const Check& check : checks) {
    if (measured.size() <= 1 || check.subject == service) return &check;
  }
  return nullptr;
}

std::optional<LockHold> Summary::lock_hold(const std::string& service) const {
  const Service& store = services[service];
  const Measured length = store.all().numbers("lock_hold_mean");
  if (!(length > 0)) return std::nullopt;
  const Measured commit = store.all().numbers("lock_commit_mean");
  const Measured trip = measured[service].region_round_trip;
  LockHold hold{length,
                commit,
                store.waits_for("put"),
                trip > 0 && commit > 0.8 * trip,
                {},
                store.isolation("deadlocks_last")};
  const Measured deadlocks = store.all().numbers("deadlocks");
  if (!hold.deadlocks_last.empty() && deadlocks > 0.05 * store.all().numbers("commits") &&
      hold.is_mostly_before_commit())
    hold.deadlocks = deadlocks;
  return hold;
}

std::string Summary::isolation(const std::string& key) const {
  for (const Service& each : services) {
    if (!each.isolation.empty()) return each.isolation(key);
  }
  return "";
}

const Check* Summary::isolation_check(const std::string& model) const {
  for (const Check& each : checks) {
    if (each.model() == model && !services[each.subject].isolation.empty()) return &each;
  }
  return nullptr;
}

std::string Summary::cap_class() const {
  const std::string letter = measured.size() == 1 ? measured.front().partition : "";
  const Check* check = strongest_check(measured.front().name);
  // The letter A only needs linearizability to be unproven.
  const bool has_anomaly = (check != nullptr && check->violated()) || total("lost_writes") > 0;
  return letter == "C" ? "CP" : letter == "A" && has_anomaly ? "AP" : "";
}

std::vector<const Episode*> Summary::episodes_in(const std::string& phase) const {
  std::vector<const Episode*> found;
  for (const Episode& episode : diagnosis.episodes) {
    const auto holds_it = [&](const Phase& each) {
      return each.name == phase && overlap_of(each, episode) >=
                                       std::min(each.to - each.from, episode.to - episode.from) / 2;
    };
    // Requests that a fault strikes may have begun before it.
    if (phase == "before" && !episode.trigger.fault.empty()) continue;
    if (phase == "all" || std::ranges::any_of(phases, holds_it)) found.push_back(&episode);
  }
  return found;
}

const Episode* Summary::limited_episode(const std::string& phase) const {
  for (const Episode* episode : episodes_in(phase)) {
    if (episode->limit) return episode;
  }
  return nullptr;
}

std::optional<Limit> Summary::limit_in(const std::string& phase) const {
  if (const Episode* episode = limited_episode(phase)) return episode->limit;
  return is_during_or_after_fault(phase) ? std::nullopt : diagnosis.bottleneck;
}

std::string Summary::load_phase() const {
  const Episode* episode = limited_episode("all");
  if (episode == nullptr) return bottleneck_phase();
  const auto overlap = [&](const Phase& phase) { return overlap_of(phase, *episode); };
  return phases.size() < 2 ? "all" : std::ranges::max_element(phases, {}, overlap)->name;
}

std::string Summary::bottleneck_phase() const {
  const auto is_saturated = [&](const std::string& phase) {
    return !bottlenecks(phase).empty() && bottlenecks(phase)[0].saturated;
  };
  if (is_saturated("all")) return "all";
  std::string chosen =
      !bottlenecks("before").empty() && bottlenecks("before")[0].load > 0 ? "before" : "all";
  double longest = 0;
  for (const Phase& phase : phases) {
    if (phase.to - phase.from <= longest || !is_saturated(phase.name)) continue;
    longest = phase.to - phase.from;
    chosen = phase.name;
  }
  return chosen;
}

Names Summary::services_without_cpu() const {
  Names names;
  for (const Service& service : services) {
    if (service.needs_no_cpu) names.push_back(service.name);
  }
  return names;
}

Basis Summary::basis_of(const Names& rests_on, bool saturated) const {
  if (guesses.open.empty()) return {};
  return {.guesses = guesses.among(guesses.with_load(rests_on)),
          .other_limits = saturated ? Guesses{} : guesses.other_limits(rests_on)};
}

Guesses Summary::leading_guesses() const {
  if (!diagnosis.episodes.empty()) return diagnosis.episodes[0].guesses;
  if (diagnosis.bottleneck) return diagnosis.bottleneck->basis.guesses;
  return bottlenecks("all").empty() ? basis_of({}, true).guesses
                                    : bottlenecks("all")[0].basis.guesses;
}

}  // namespace faultline::summary
