#include "sim/run/result/guarantees.hpp"

#include <algorithm>
#include <cstdint>
#include <map>

#include <fmt/format.h>

#include "sim/check/isolation/isolation_checks.hpp"
#include "sim/run/diagnosis/loss_cause.hpp"
#include "sim/run/diagnosis/settings_in_force.hpp"
#include "sim/scenario/presets/preset_wording.hpp"
#include "sim/scenario/reader/reading.hpp"
#include "sim/scenario/schema/parameter_roles.hpp"

namespace faultline {
namespace {

/// Whether neither `acks` nor `write_quorum` makes a write wait for a second node.
bool acknowledges_alone(const ServiceSettings& store) {
  const auto setting = [&](ParameterInfo::Role role, int otherwise) {
    const ParameterValue value = value_in_role(store, role);
    return value != ParameterValue() ? to_json(value) : Json(otherwise);
  };
  return setting(ParameterInfo::Role::acks, 0) == 0 &&
         (setting(ParameterInfo::Role::write_quorum, 1) == 1 || store.has_write_level_one);
}

constexpr const char* only_in_memory =
    "data is only in memory, so it is gone if the nodes that hold it crash (durability = memory)";

/// Returns the setting that lets a node acknowledge a write before it is synced to disk, if any.
std::string unsynced_setting(const ServiceSettings& service) {
  if (commits_asynchronously(service))
    return find_role(service.model->parameters(), ParameterInfo::Role::flush_interval)->name;
  for (const char* level : {"write", "group"}) {
    if (has_durability(service, level)) return fmt::format("durability = {}", level);
  }
  return "";
}

/// Adds the faults that lose acknowledged writes however many replicas have them.
void add_losing_faults(Json& json, const ServiceSettings& service) {
  if (!service.skew_loses_because.empty())
    json["writes_lost_by"]["clock_skew"] = "clock skew (" + service.skew_loses_because + ")";
  if (const std::string unsynced = unsynced_setting(service); !unsynced.empty())
    json["writes_lost_by"]["power_loss"] = "a power loss (" + unsynced + ")";
  if (has_durability(service, "memory"))
    json["writes_lost_by"]["restart"] = "a restart (durability = memory)";
}

Json risks_of(const ServiceSettings& store, std::size_t replicas) {
  Json risks = Json::object();
  if (has_durability(store, "memory")) risks["lost_writes"] = only_in_memory;
  if (replicas == 1 && has_durability(store, "write"))
    risks["lost_writes"] =
        "a power loss wipes the only copy of a recent write (durability = write)";
  if (commits_asynchronously(store) && !store.lost_because.empty())
    risks["lost_writes"] = store.lost_because;
  if (store.nodes_each() == 1) return risks;
  if (!store.stale_because.empty()) risks["stale_reads"] = store.stale_because;
  if (!store.stale_because.empty() && !store.reads_own_writes)
    risks["missed_own_writes"] = store.stale_because;
  if (!store.inverted_because.empty()) risks["inverted_reads"] = store.inverted_because;
  if (!store.lost_because.empty()) risks["lost_writes"] = store.lost_because;
  if (const auto why = preset_text(store, "risks", "split_brain", ""); !why.empty())
    risks["split_brain"] = why;
  if (!store.split_because.empty()) risks["split_brain"] = store.split_because;
  return risks;
}

/// Empty if nothing is known to rule out linearizability.
std::string why_not_guaranteed(const Scenario& scenario, OwnerId store, const Claims& claims) {
  if (!claims.caveat.empty()) return std::string(claims.caveat);
  if (claims.on_partition != Claims::Partition::consistency)
    return "its settings put availability first in a partition";
  if (claims.otherwise != Claims::Else::consistency) return "its settings put latency first";
  for (OwnerId i = 0; i < scenario.services.size(); ++i) {
    const ServiceSettings& front = scenario.services[i];
    // A cache without an upstream may be filled from any store.
    if (!front.weakens.empty() && (front.upstreams.empty() || reaches(scenario.services, i, store)))
      return front.name + " " + front.weakens;
  }
  const ServiceSettings& service = scenario.services[store];
  return std::string(service.nodes_each() > 1 ? preset_text(service, "guarantee", "caveat", "")
                                              : "");
}

/// The checks cover the whole run, so it promises only what its weakest level does. Anomalies and
/// aborts have the reasons of all its levels.
Json isolation_of(const ServiceSettings& store) {
  const auto strength = [](const ServiceSettings* each) {
    std::size_t level = 0;
    while (level < isolation_level_count &&
           check_name_of(static_cast<IsolationLevel>(level)) != each->isolation.at("promises"))
      ++level;
    return level;
  };
  const auto all = settings_until(store);
  std::map<std::string, std::string> facts = std::ranges::min(all, {}, strength)->isolation;
  for (const ServiceSettings* each : all) {
    for (const auto& [key, reason] : each->isolation) {
      if (key.ends_with("_because") && !facts[key].contains(reason))
        facts[key] += (facts[key].empty() ? "" : "; ") + reason;
    }
  }
  return facts;
}

}  // namespace

void add_waits(Json& json, const ServiceSettings& store) {
  const auto differs = [&](const ServiceSettings* each) {
    return each->reads_wait_for != store.reads_wait_for ||
           each->writes_wait_for != store.writes_wait_for;
  };
  if (store.writes_wait_for.empty() || std::ranges::any_of(settings_until(store), differs)) return;
  // The API of a managed service takes longer than its replicas, about which little is known.
  if (const FrontDoor* door = store.model->front_door(store.parameters.get());
      door != nullptr && door->latency) {
    json["waits_for"]["get"] = json["waits_for"]["put"] = "the service's API (api_latency)";
    return;
  }
  if (!store.reads_wait_for.empty()) json["waits_for"]["get"] = store.reads_wait_for;
  const bool syncs = has_durability(store, "fsync") && !commits_asynchronously(store);
  json["waits_for"]["put"] = store.writes_wait_for + (syncs ? " and an fsync" : "");
}

void add_record_risks(Json& json, const ServiceSettings& service) {
  for (const ServiceSettings* each : settings_until(service)) {
    if (has_durability(*each, "memory")) json["record_loss_risk"] = only_in_memory;
    if (!each->lost_because.empty()) json["record_loss_risk"] = each->lost_because;
    add_losing_faults(json, *each);
  }
}

void add_guarantees(Json& json, const Run& run, OwnerId service) {
  const Scenario& scenario = run.scenario();
  const ServiceSettings& store = scenario.services[service];
  const Claims claims = run.services()[service]->claims();
  const std::size_t replicas = run.services()[service]->replica_nodes(0).size();
  Json risks = Json::object();
  for (const ServiceSettings* each : settings_until(store)) {
    Json own = risks_of(*each, replicas);
    const bool waits_for_nobody =
        !each->lost_because.empty() && store.part_of.empty() && acknowledges_alone(*each);
    if (store.nodes_each() > 1 && own.contains("lost_writes") &&
        (replicas == 1 || waits_for_nobody))
      own["unreplicated_writes"] = own.value("lost_writes", "");
    risks.update(own);
    add_losing_faults(json, *each);
  }
  json["risks"] = risks;
  if (!store.isolation.empty()) json["isolation"] = isolation_of(store);
  if (store.keeps_siblings) json["keeps_siblings"] = true;
  if (store.model->data_kind(store.parameters.get()) != DataKind::registers) return;
  if (const std::string why = why_not_guaranteed(scenario, service, claims); !why.empty()) {
    json["not_guaranteed"] = why;
    return;
  }
  if (claims.is_proven && why_it_forgets(scenario, service).empty() && risks.empty() &&
      !has_wrong_clock(scenario, service) && store.later.empty()) {
    json["guaranteed"] = "linearizable";
    for (const auto& [key, clause] : store.guarantee_assumes)
      json["guarantee_assumes"][key] = clause;
    if (const std::string unsynced = unsynced_setting(store); !unsynced.empty())
      json["guarantee_assumes"]["power_loss"] = "no replica loses power (" + unsynced + ")";
  }
}

}  // namespace faultline
