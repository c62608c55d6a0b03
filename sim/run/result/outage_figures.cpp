#include "sim/run/result/outage_figures.hpp"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "sim/run/metrics/leader_changes.hpp"
#include "sim/run/result/caveats.hpp"

namespace faultline {
namespace {

Json outage_json(const std::vector<Outage>& outages, Time from, Time to) {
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
      sides_(sides_of(run, workload)),
      arrivals_(arrivals_of(run.history(), workload, &summary_, sides_)) {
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
    deadline_ = deadline_of(*all, run.spans().empty() ? never : run.spans().front().from);
  for (const Phase& phase : run.phases()) {
    // Of its second half, as far as that was over before the next phase.
    const Time until = phase.to - late_;
    const ArrivalRange range = intended_in(*all, phase.from + (phase.to - phase.from) / 2, until);
    harmless_.push_back(!phase.active.empty() && range.size() > 0 &&
                        failure_share(*all, range, never) == 0);
  }

  groups_.emplace_back();
  for (const OperationKind kind : kinds) groups_.push_back({kind, std::nullopt});
  for (const std::uint16_t region : regions) {
    groups_.push_back({std::nullopt, region});
    if (kinds.size() == 1 || regions.size() == 1) continue;
    for (const OperationKind kind : kinds) groups_.push_back({kind, region});
  }
  for (std::size_t i = 0; i < sides_.names.size(); ++i) {
    const auto side = static_cast<std::uint8_t>(i);
    groups_.push_back({std::nullopt, std::nullopt, side});
    if (kinds.size() == 1) continue;
    for (const OperationKind kind : kinds) groups_.push_back({kind, std::nullopt, side});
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
  recoveries_ = find_recoveries(*all, of_any_group, run.spans(), from, to, election_times(run));
  // Publishers notice nothing of a consumer that never catches up.
  const Time stuck = oldest_stuck_record(run, workload);
  const auto cause = std::find_if(recoveries_.rbegin(), recoveries_.rend(), [&](const auto& each) {
    return stuck != never && run.spans()[each.span].from - late_ <= stuck;
  });
  if (cause != recoveries_.rend()) cause->after.reset();
}

bool WorkloadOutages::held_past(const Operation& operation, Time end) const {
  // A single phase has the same metrics as the whole run.
  return operation.completed >= end && run_.phases().size() > 1 &&
         has_outage_until(end, operation.kind, operation.region, sides_.of(operation));
}

bool WorkloadOutages::has_outage_until(Time end, OperationKind kind, std::uint16_t region,
                                       std::uint8_t side) const {
  const Phase& phase = run_.phases()[phase_at(run_.phases(), end - Duration{1}).value_or(0)];
  const Duration enough = std::min<Duration>(std::chrono::seconds(1), (end - phase.from) / 2);
  const auto lasts_until_end = [=](const Outage& outage) {
    return outage.from + enough <= end && end <= outage.to;
  };
  return std::ranges::any_of(groups_, [&](const Group& group) {
    return group.includes(kind, region, side) &&
           std::ranges::any_of(group.outages, lasts_until_end);
  });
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
    if (group.side) at = at / "sides" / sides_.names[*group.side];
    if (metrics.contains(at)) metrics[at]["outage"] = outage_json(group.outages, from, to);
  }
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
      entry["side"] = sides_.names[*group.side];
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

Json understated_percentiles(const Json& metrics) {
  Json names = Json::array();
  add_understated(names, "", metrics);
  for (const std::string groups : {"kinds", "regions"}) {
    if (!metrics.contains(groups)) continue;
    for (const auto& [name, group] : metrics[groups].items()) {
      add_understated(names, fmt::format("{}.{}.", groups, name), group);
    }
  }
  return names;
}

}  // namespace faultline
