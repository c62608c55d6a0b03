#include "sim/run/diagnosis/loss_cause.hpp"

#include <algorithm>
#include <map>
#include <variant>

#include "sim/model/leader_events.hpp"
#include "sim/run/diagnosis/reigns.hpp"
#include "sim/run/diagnosis/settings_in_force.hpp"
#include "sim/scenario/fault/stamping_clients.hpp"
#include "sim/scenario/schema/parameter_roles.hpp"

namespace faultline {
namespace {

bool strikes(const Scenario& scenario, OwnerId service, const FaultSettings& fault,
             const std::vector<HostId>& hosts) {
  return std::ranges::contains(fault.roles, service, &RoleTarget::service) ||
         std::ranges::find_first_of(hosts, scenario.services[service].hosts) != hosts.end();
}

std::uint64_t discarded_entries(const Run& run, OwnerId service) {
  std::uint64_t entries = 0;
  for (const NodeEvent& each : run.recorder().events()) {
    if (each.kind == backlog_discarded && run.recorder().service_of(each.node) == service)
      entries += each.number;
  }
  return entries;
}

/// When each follower first stopped replicating.
using Stops = std::map<EndpointId, Time>;

Stops replication_stops(const Run& run) {
  Stops stops;
  for (const NodeEvent& each : run.recorder().events()) {
    if (each.kind == replication_stopped) stops.emplace(each.node, each.at);
  }
  return stops;
}

/// Returns the kind of failure that rolled back an acknowledged write.
std::optional<LossKind> cause_of_rollback(const Run& run, const Reigns& reigns, const Stops& stops,
                                          const LostWrite& lost, bool forgets) {
  const Operation write = run.history().operations[lost.write];
  const Service& service = *run.services()[run.recorder().service_of(lost.node)];
  const auto replicas =
      service.replica_nodes(write.key, service.copy_of(service.number_of(lost.node)));
  const auto has_crashed = [&](EndpointId each) {
    return run.world().endpoint(each).since() > write.completed;
  };
  const auto is_deposed = [&](EndpointId each) { return reigns.is_deposed(each, write.completed); };
  if (is_deposed(lost.node)) return LossKind::deposed_leader;
  const bool all_crashed = std::ranges::all_of(replicas, has_crashed);
  const auto [last, next] = reigns.leaders_around(lost.node, write.completed);
  if (next != no_endpoint && next != last) {
    // A follower stays stopped only until another node leads.
    if (stops.contains(next) && stops.at(next) < write.completed &&
        reigns.leaders_around(next, stops.at(next)) == std::pair(last, next))
      return LossKind::stopped_successor;
    const bool next_forgot =
        forgets && all_crashed && service.was_up(service.number_of(next), write.completed);
    if (!next_forgot) return LossKind::failover;
  }
  // A follower of a deposed leader may be the first to drop the write.
  if (!has_crashed(lost.node) && std::ranges::any_of(replicas, is_deposed))
    return LossKind::deposed_leader;
  if (!forgets) return std::nullopt;
  const auto kept_it = [&](EndpointId each) {
    return stops.contains(each) && stops.at(each) > write.completed;
  };
  if (std::ranges::any_of(replicas, kept_it)) return LossKind::replication_stopped;
  return next != no_endpoint && !all_crashed ? LossKind::leader_restart : LossKind::restart;
}

/// Whether only changes, and no faults, had begun when the write was acknowledged.
bool follows_a_change(const Run& run, const LostWrite& lost) {
  if (lost.write == nobody || run.spans().empty()) return false;
  return std::ranges::all_of(run.spans(), [&](const FaultSpan& span) {
    return span.from > run.history().operations[lost.write].completed ||
           std::holds_alternative<Change>(run.scenario().faults[span.fault].fault);
  });
}

}  // namespace

bool commits_asynchronously(const ServiceSettings& store) {
  return value_in_role(store, ParameterInfo::Role::flush_interval) != ParameterValue();
}

std::string why_it_forgets(const Scenario& scenario, OwnerId service, Time at) {
  const ServiceSettings& store = *settings_until(scenario.services[service], at).back();
  const bool in_memory = has_durability(store, "memory");
  const bool syncs = has_durability(store, "fsync") &&
                     std::ranges::none_of(scenario.faults, [](const FaultSettings& fault) {
                       const auto* disk = std::get_if<DiskFault>(&fault.fault);
                       return disk != nullptr && disk->lose_syncs;
                     });
  std::string why;
  if (in_memory) {
    why = store.has_snapshots ? "only the last snapshot is on disk (durability)"
                              : "nothing is kept on disk, not even a snapshot (durability)";
  }
  for (const FaultSettings& fault : scenario.faults) {
    const auto* crash = std::get_if<CrashFault>(&fault.fault);
    if (crash == nullptr || crash->disk == DiskFate::kept) continue;
    if (std::ranges::contains(crash->nodes, service, &NodeRef::service) ||
        strikes(scenario, service, fault, crash->hosts)) {
      if (crash->disk == DiskFate::lost) return "a disk was lost";
      if (in_memory || syncs) continue;
      why = "they were not synced to disk yet";
      if (find_role(store.model->parameters(), ParameterInfo::Role::durability) != nullptr)
        why += " (durability)";
    }
  }
  if (!commits_asynchronously(store)) return why;
  return "they were not flushed to disk yet (" +
         find_role(store.model->parameters(), ParameterInfo::Role::flush_interval)->name + ")";
}

bool has_wrong_clock(const Scenario& scenario, OwnerId service) {
  const auto is_wrong = [&](HostId host) {
    const auto& clock = scenario.topology.hosts[index_of(host)].settings.clock;
    return clock.skew != Duration::zero() || clock.drift != 0;
  };
  const auto clients = stamping_clients(scenario, scenario.services[service]).hosts;
  return std::ranges::any_of(clients.empty() ? scenario.services[service].hosts : clients,
                             is_wrong) ||
         std::ranges::any_of(scenario.faults, [&](const FaultSettings& fault) {
           const auto* clock = std::get_if<ClockFault>(&fault.fault);
           if (clock == nullptr) return false;
           return clients.empty()
                      ? strikes(scenario, service, fault, clock->hosts)
                      : std::ranges::find_first_of(clients, clock->hosts) != clients.end();
         });
}

void explain_losses(const Run& run, summary::Diagnosis& diagnosis) {
  const Stops stops = replication_stops(run);
  for (OwnerId service = 0; service < run.services().size(); ++service) {
    const std::vector<LostWrite>& writes = run.recorder().losses(service).writes;
    if (writes.empty()) continue;
    const std::string& name = run.scenario().services[service].name;
    const Reigns reigns(run, service);
    if (reigns.overlap({Time{}, never})) diagnosis.split_brain.push_back(name);
    const LostWrite& typical = writes[writes.size() / 2];
    const Time at =
        typical.write == nobody ? never : run.history().operations[typical.write].completed;
    const std::string forgets = why_it_forgets(run.scenario(), service, at);
    const bool wrong_clock = has_wrong_clock(run.scenario(), service);
    std::map<std::optional<LossKind>, std::size_t> counts;
    for (const LostWrite& lost : writes) {
      std::optional<LossKind> cause;
      if (lost.how == Loss::discarded) {
        cause = LossKind::conflict;
      } else if (!lost.by_failure) {
        if (run.scenario()
                .as_run["services"]
                .value(run.services()[service]->name(), Json())
                .contains("gc_grace"))
          cause = LossKind::purged_tombstone;
        if (wrong_clock) cause = LossKind::clock;
      } else if (lost.write != nobody && lost.node != no_endpoint) {
        cause = cause_of_rollback(run, reigns, stops, lost, !forgets.empty());
      }
      ++counts[cause];
    }
    // What a cut-off leader accepts before it is replaced goes the same way as what comes after.
    if (10 * counts[LossKind::deposed_leader] > counts[LossKind::failover]) {
      counts[LossKind::deposed_leader] += std::exchange(counts[LossKind::failover], 0);
    }
    const auto cause =
        std::ranges::max_element(counts, {}, [](const auto& each) { return each.second; })->first;
    if (!cause) continue;
    const auto reason = [&](std::string ServiceSettings::*which) {
      return settings_behind(run.scenario().services[service], which, at).*which;
    };
    std::string because =
        cause >= LossKind::leader_restart ? forgets : reason(&ServiceSettings::lost_because);
    if (cause == LossKind::failover && 2 * discarded_entries(run, service) > writes.size())
      because = reason(&ServiceSettings::discarded_because);
    if (cause == LossKind::deposed_leader && !reason(&ServiceSettings::split_because).empty())
      because = reason(&ServiceSettings::split_because);
    if (cause == LossKind::deposed_leader && follows_a_change(run, typical))
      because = "a planned failover does not stop the old leader at once";
    if (cause == LossKind::clock || cause == LossKind::purged_tombstone) because.clear();
    diagnosis.losses[name] = {cause, because};
  }
}

}  // namespace faultline
