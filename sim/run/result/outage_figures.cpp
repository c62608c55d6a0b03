#include "sim/run/result/outage_figures.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "sim/components/placement/tenants.hpp"
#include "sim/run/metrics/leader_changes.hpp"
#include "sim/run/metrics/same_outage.hpp"
#include "sim/run/result/caveats.hpp"

namespace faultline {
namespace {

/// A shorter outage shows as latency only, unless it takes half of a phase.
constexpr Duration brief_outage = std::chrono::seconds(1);

Json outage_json(std::span<const Outage> outages, Time from, Time to) {
  Duration longest{0};
  Duration total{0};
  for (const Outage& outage : outages) {
    const Duration part = std::min(outage.to, to) - std::max(outage.from, from);
    longest = std::max(longest, part);
    total += std::max(part, Duration::zero());
  }
  return {{"longest", seconds(longest)}, {"total", seconds(total)}};
}

/// When the oldest record was published that a consumer behind the workload has not processed.
Time oldest_stuck_record(const Run& run, std::uint16_t workload) {
  const Scenario& scenario = run.scenario();
  Time oldest = never;
  for (std::size_t service = 0; service < scenario.services.size(); ++service) {
    const auto broker = source_of(scenario.services[service]);
    if (!broker || !reaches(scenario.services, target_of(scenario, workload), *broker)) continue;
    for (const MonitorReport::Event& work : run.recorder().reports()[service].unfinished) {
      oldest = std::min(oldest, work.at);
    }
  }
  return oldest;
}

[[gnu::flatten, gnu::noinline]] void copy_members(const ArrivalLog& all,
                                                  const WorkloadOutages::Group& group,
                                                  ArrivalLog& members) {
  members.items.reserve_more(all.items.size());
  for (const LoggedArrival& operation : all.items) {
    if (group.includes(operation.kind, operation.region, operation.side)) {
      members.items.push_back(operation);
    }
  }
}

void add_understated(Json& names, const std::string& prefix, const Json& metrics) {
  for (const std::string name : {"p50", "p90", "p99", "p999"}) {
    if (percentile_hides_failures(metrics, "/latency/" + name)) {
      names.push_back(std::string(prefix).append("latency.").append(name));
    }
  }
}

}  // namespace

std::vector<Time> election_times(const Run& run) {
  std::vector<Time> times;
  for (const NodeEvent& event : run.recorder().events()) {
    if (begins_to_lead(event.kind)) times.push_back(event.at);
  }
  return times;
}

WorkloadOutages::WorkloadOutages(const Run& run, std::uint16_t workload)
    : run_(run),
      deadlines_{.sides = sides_of(run, workload)},
      arrivals_(arrivals_of(run.history(), workload, &summary_, sides())) {
  const ArrivalLog* const all = arrivals_.get();
  std::set<OperationKind> kinds;
  std::set<std::uint16_t> regions;
  for (std::size_t group = 0; group < summary_.groups.size(); ++group) {
    if (summary_.groups[group] == 0) continue;
    kinds.insert(static_cast<OperationKind>(group / run.history().regions.size()));
    regions.insert(static_cast<std::uint16_t>(group % run.history().regions.size()));
  }
  late_ = late_threshold(*all);
  if (summary_.max_latency > default_deadline)
    deadlines_.usual = deadline_of(*all, run.spans().empty() ? never : run.spans().front().from);
  for (const Phase& phase : run.phases()) {
    // Only the requests of its second half count, if they were over before the next phase.
    const Time until = phase.to - late_;
    const ArrivalRange range = intended_in(*all, phase.from + (phase.to - phase.from) / 2, until);
    harmless_.push_back(!phase.active.empty() && range.size() > 0 &&
                        failure_share(*all, range, never) == 0);
  }

  groups_.emplace_back();
  for (const OperationKind kind : kinds) groups_.push_back({{kind}});
  for (const std::uint16_t region : regions) {
    groups_.push_back({{.region = region}});
    if (kinds.size() == 1 || regions.size() == 1) continue;
    for (const OperationKind kind : kinds) groups_.push_back({{kind, region}});
  }
  for (std::size_t i = 0; i < sides().names.size(); ++i) {
    const auto side = static_cast<std::uint8_t>(i);
    groups_.push_back({{.side = side}});
    if (kinds.size() == 1) continue;
    for (const OperationKind kind : kinds) groups_.push_back({{.kind = kind, .side = side}});
  }
  const Time from{run.scenario().warmup};
  const Time to = run.cut_short_at(workload).value_or(Time{run.scenario().duration});
  std::vector<Outage> of_any_group;
  const auto all_within = [&](Duration bound) {
    return summary_.all_served && summary_.max_latency <= bound;
  };
  for (Group& group : groups_) {
    if (all_within(shortest_outage) || to <= from) break;
    if (&group == &groups_.front()) {
      if (!all_within(late_)) group.outages = find_outages(*all, run.spans(), from, to);
    } else if (!group.side && (!group.kind || kinds.size() == 1) &&
               (!group.region || regions.size() == 1)) {
      group.outages = groups_.front().outages;
    } else {
      ArrivalLog members(all->limit);
      copy_members(*all, group, members);
      group.outages = find_outages(members, run.spans(), from, to);
    }
    of_any_group.insert(of_any_group.end(), group.outages.begin(), group.outages.end());
  }
  add_cutoffs();
  recoveries_ = find_recoveries(*all, of_any_group, run.spans(), from, to, election_times(run));
  // Publishers notice nothing of a consumer that never catches up.
  const Time stuck = oldest_stuck_record(run, workload);
  const auto cause = std::find_if(recoveries_.rbegin(), recoveries_.rend(), [&](const auto& each) {
    return stuck != never && run.spans()[each.span].from - late_ <= stuck;
  });
  if (cause != recoveries_.rend()) cause->after.reset();
}

void WorkloadOutages::tally_tenants(std::uint16_t workload, std::vector<PhaseTally>& tallies) {
  const auto& tenants = run_.scenario().workloads[workload].keys.tenants;
  if (!tenants) return;
  std::vector<std::uint8_t> groups;
  bool follows_transaction = false;
  for (const Operation& each : run_.history().operations) {
    const std::uint8_t group = tenants->owner(each.key).group;
    // A transaction has its key in its first part.
    if (follows_transaction && each.part) groups.back() = group;
    groups.push_back(group);
    follows_transaction = each.kind == OperationKind::transaction;
  }
  const Time to = run_.cut_short_at(workload).value_or(Time{run_.scenario().duration});
  for (std::size_t group = 0; group < tenants->names.size(); ++group) {
    const std::string& name = tenants->names[group];
    const OperationFilter only = [&](std::size_t index) { return groups[index] == group; };
    auto own =
        tally_phases(run_.history(), workload, run_.phases(), late_, harmless_, deadlines_, only);
    for (std::size_t phase = 0; phase < own.size(); ++phase) {
      if (own[phase].all.operations > 0) tallies[phase].tenants[name] = std::move(own[phase].all);
    }
    if (!tallies.back().tenants.contains(name)) continue;
    of_tenants_[name] = find_outages(*arrivals_of(run_.history(), workload, nullptr, {}, only),
                                     run_.spans(), Time{run_.scenario().warmup}, to);
  }
}

void WorkloadOutages::add_cutoffs() {
  for (const Phase& phase : run_.phases()) {
    const Time begun = phase.to - std::min(brief_outage, (phase.to - phase.from) / 2);
    for (const Group& group : groups_) {
      const auto outage = std::ranges::lower_bound(group.outages, phase.to, {}, &Outage::to);
      if (outage != group.outages.end() && outage->from <= begun)
        deadlines_.cutoffs.push_back({phase.to, RequestFilter(group)});
    }
  }
}

Json WorkloadOutages::longest_of_any_group(Time from, Time to, bool with_start_up) const {
  std::vector<std::pair<const Group*, Json>> all;
  double longest = 0;
  for (const Group& group : groups_) {
    std::span outages(group.outages);
    if (!with_start_up && !outages.empty() &&
        is_start_up(seconds(outages[0].from), outages[0].ongoing))
      outages = outages.subspan(1);
    all.emplace_back(&group, outage_json(outages, from, to));
    longest = std::max(longest, all.back().second["longest"].get<double>());
  }
  // If groups had the same outage, the widest has most requests to measure it by.
  return std::ranges::min(all, {},
                          [=](const std::pair<const Group*, Json>& each) {
                            const auto own = each.second["longest"].get<double>();
                            return std::tuple(
                                !is_same_outage(longest, own), each.first->kind.has_value(),
                                each.first->side.has_value(), each.first->region.has_value(), -own);
                          })
      .second;
}

void WorkloadOutages::add_to_phase(Json& metrics, std::size_t phase) const {
  const bool whole = phase == run_.phases().size();
  const Time from = whole ? Time{} : run_.phases()[phase].from;
  const Time to = whole ? never : run_.phases()[phase].to;
  for (const Group& group : groups_) {
    if (group.kind && (group.region || group.side)) continue;
    Json::json_pointer at;
    if (group.kind) at = at / "kinds" / std::string(name_of(*group.kind));
    if (group.region) at = at / "regions" / run_.history().regions[*group.region];
    if (group.side) at = at / "sides" / sides().names[*group.side];
    if (metrics.contains(at)) metrics[at]["outage"] = outage_json(group.outages, from, to);
  }
  for (const auto& [name, outages] : of_tenants_) {
    const auto at = Json::json_pointer("/tenants") / name;
    if (metrics.contains(at)) metrics[at]["outage"] = outage_json(outages, from, to);
  }
  const Json full = metrics["outage"]["longest"];
  metrics["outage"] = longest_of_any_group(from, to, /*with_start_up=*/!whole);
  metrics["outage"]["full"] = full;
  std::optional<Duration> slowest;
  for (const Recovery& recovery : recoveries_) {
    const Time fired = run_.spans()[recovery.span].from;
    if (fired < from || fired >= to) continue;
    slowest =
        std::max(slowest.value_or(Duration::zero()), recovery.after.value_or(Duration::max()));
  }
  metrics["recovery_time"] =
      slowest && *slowest != Duration::max() ? Json(seconds(*slowest)) : Json(nullptr);
}

Json WorkloadOutages::outages(bool of_sides) const {
  Json list = Json::array();
  for (const Group& group : groups_) {
    if (group.outages.empty() || group.side.has_value() != of_sides) continue;
    Json entry = {{"kind", group.kind ? Json(std::string(name_of(*group.kind))) : Json(nullptr)}};
    if (group.side) {
      entry["side"] = sides().names[*group.side];
    } else {
      entry["region"] = group.region ? Json(run_.history().regions[*group.region]) : Json(nullptr);
    }
    entry["count"] = group.outages.size();
    entry.update(outage_json(group.outages, Time{}, never));
    entry["longest_from"] = seconds(std::ranges::max(group.outages, {}, &Outage::length).from);
    entry["ongoing"] = group.outages.back().ongoing;
    list.push_back(std::move(entry));
  }
  return list;
}

Json WorkloadOutages::recoveries() const {
  Json list = Json::array();
  for (const Recovery& recovery : recoveries_) {
    const FaultSpan& span = run_.spans()[recovery.span];
    const FaultSettings& fault = run_.scenario().faults[span.fault];
    if (std::holds_alternative<Change>(fault.fault) && fault.kind != "deploy") continue;
    list.push_back(
        {{"fault", fault.label},
         {"at", seconds(span.from)},
         {"recovered_after", recovery.after ? Json(seconds(*recovery.after)) : Json(nullptr)}});
  }
  return list;
}

void add_outage_of_keys(const Run& run, const Outage& outage, Json& phases) {
  const auto add = [&](const std::string& name, Time start, Time end) {
    Json& metrics = phases[name]["outage"];
    const Json own = outage_json(std::array{outage}, start, end);
    if (own["longest"] > metrics["longest"]) metrics.update(own);
  };
  add("all", Time{}, never);
  for (const Phase& phase : run.phases()) add(phase.name, phase.from, phase.to);
}

Json understated_percentiles(const Json& metrics) {
  Json names = Json::array();
  add_understated(names, "", metrics);
  for (const std::string groups : {"kinds", "regions", "tenants"}) {
    if (!metrics.contains(groups)) continue;
    for (const auto& [name, group] : metrics[groups].items()) {
      add_understated(names, fmt::format("{}.{}.", groups, name), group);
    }
  }
  return names;
}

}  // namespace faultline
