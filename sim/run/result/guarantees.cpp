#include "sim/run/result/guarantees.hpp"

#include <algorithm>
#include <cstdint>

#include <fmt/format.h>

#include "sim/run/diagnosis/loss_cause.hpp"
#include "sim/run/wording.hpp"
#include "sim/scenario/schema/parameter_roles.hpp"

namespace faultline {
namespace {

Json risks_of(const ServiceSettings& store) {
  Json risks = Json::object();
  if (is_set_to(store, "durability", "memory"))
    risks["lost_writes"] =
        "data is only in memory, so it is gone if its replicas crash together (durability)";
  if (store.nodes_each() == 1) return risks;
  if (!store.stale_because.empty()) risks["stale_reads"] = store.stale_because;
  if (!store.lost_because.empty()) risks["lost_writes"] = store.lost_because;
  if (!store.split_because.empty()) risks["split_brain"] = store.split_because;
  return risks;
}

/// How a cache or a shard router weakens the store behind it; empty if it only passes requests on.
std::string_view how_it_weakens(const ServiceSettings& front) {
  const auto is_other_than = [&](const char* name, const ParameterValue& safe = {}) {
    return front.model->parameters().find(name) != nullptr && front.parameter(name) != safe;
  };
  if (front.model->keeps_data() ||
      find_role(front.model->parameters(), ParameterInfo::Role::freshness) == nullptr)
    return {};
  if (is_other_than("entries") || is_other_than("memory") || is_other_than("hot_ttl"))
    return "answers reads from a cache";
  if (is_other_than("coalesce", false)) return "lets a read join one that began earlier (coalesce)";
  if (is_other_than("salts", std::int64_t{1})) return "writes a key in several places (salts)";
  if (is_other_than("lost_after")) return "gives up the data of a silent shard (lost_after)";
  if (is_set_to(front, "during_move", "dual_write"))
    return "can overwrite a write while keys migrate (during_move)";
  return {};
}

/// Empty if nothing is known to rule out linearizability.
std::string why_not_guaranteed(const Scenario& scenario, OwnerId store, const Claims& claims) {
  if (!claims.caveat.empty()) return std::string(claims.caveat);
  if (claims.on_partition != Claims::Partition::consistency)
    return "its settings put availability first in a partition";
  if (claims.otherwise != Claims::Else::consistency) return "its settings put latency first";
  for (OwnerId i = 0; i < scenario.services.size(); ++i) {
    const ServiceSettings& front = scenario.services[i];
    const std::string_view how = how_it_weakens(front);
    // A cache without an upstream may be filled from any store.
    if (!how.empty() && (front.upstreams.empty() || reaches(scenario.services, i, store)))
      return front.name + " " + std::string(how);
  }
  return {};
}

/// Claims are those of the settings at the start.
bool changes_settings(const Scenario& scenario, OwnerId store) {
  return std::ranges::any_of(scenario.faults, [&](const FaultSettings& each) {
    const auto* change = std::get_if<Change>(&each.fault);
    return change != nullptr && std::ranges::any_of(change->steps, [&](const Change::Step& step) {
             return step.service == store && (step.rollout || !step.live.empty());
           });
  });
}

}  // namespace

void add_waits(Json& json, const Scenario& scenario, OwnerId service) {
  const ServiceSettings& store = scenario.services[service];
  const Json settings = scenario.as_run["services"].value(store.name, Json::object());
  const auto value = [&](const char* key) { return settings.value(key, Json()); };
  const auto quorum = [&](const char* key) {
    const Json size = value(key);
    const Json levels = {{"ONE", "1 replica"},
                         {"QUORUM", "a majority"},
                         {"ALL", "all replicas"},
                         {"LOCAL_ONE", "1 local replica"},
                         {"LOCAL_QUORUM", "a majority in their region"}};
    if (size.is_number()) return fmt::format("{} ({})", wording::counted(size, "replica"), key);
    const auto level = size.is_string() ? size.get<std::string>() : size.dump();
    return fmt::format("{} ({})", levels.value(level, level), key);
  };
  std::string reads;
  std::string writes;
  if (!value("read_quorum").is_null() && !value("write_quorum").is_null()) {
    reads = quorum("read_quorum");
    writes = quorum("write_quorum") + (value("write_versions") == "quorum" ? " in two rounds" : "");
  } else if (settings.contains("min_insync_replicas")) {
    writes = value("acks") == 0   ? "no broker"
             : value("acks") == 1 ? "the leader"
                                  : "all in-sync replicas";
    writes += " (acks)";
  } else if (settings.contains("read_from") && value("acks").is_number()) {
    reads = value("read_from") == "leader" ? "the leader (read_from)" : "one replica (read_from)";
    writes =
        value("acks") == 0 ? "the leader" : wording::counted(value("acks"), "follower") + " (acks)";
  } else if (settings.contains("reads") && settings.contains("election_timeout_min")) {
    reads = value("reads") == "lease" ? "the leader (reads)" : "a majority (reads)";
    if (!store.stale_because.empty()) reads = "one replica (reads)";
    writes = "a majority";
  }
  if (writes.empty()) return;
  if (!reads.empty()) json["waits_for"]["get"] = reads;
  json["waits_for"]["put"] = writes + (value("durability") == "fsync" ? " and an fsync" : "");
}

void add_guarantees(Json& json, const Scenario& scenario, OwnerId service, const Claims& claims) {
  const ServiceSettings& store = scenario.services[service];
  json["risks"] = risks_of(store);
  if (store.model->data_kind(store.parameters.get()) != DataKind::registers) return;
  if (const std::string why = why_not_guaranteed(scenario, service, claims); !why.empty()) {
    json["not_guaranteed"] = why;
    return;
  }
  if (claims.is_proven && why_it_forgets(scenario, service).empty() && json["risks"].empty() &&
      !has_wrong_clock(scenario, service) && !changes_settings(scenario, service))
    json["guaranteed"] = "linearizable";
}

}  // namespace faultline
