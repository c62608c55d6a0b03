#include "sim/experiment/hunt/default_check.hpp"

#include "sim/experiment/jobs/among_processes.hpp"
#include "sim/experiment/jobs/jobs.hpp"
#include "sim/experiment/jobs/run_into.hpp"
#include "sim/experiment/jobs/watchdog.hpp"
#include "sim/scenario/schema/parameter_roles.hpp"

namespace faultline {
namespace {

/// Claims depend on the deployment, which only a run builds.
Claims deployed_claims(Scenario scenario, std::uint32_t store, Progress& progress) {
  scenario.detect_warmup = false;
  const AmongProcesses<Claims> claims;
  const auto deploy = [&] {
    *claims = WatchedRun(scenario).run().services()[store]->claims();
    return exit_ok;
  };
  in_child(deploy, progress);  // if it fails, so will the hunt's first run
  return *claims;
}

std::string claimed_isolation(const ServiceSettings& store, const Claims& claims) {
  if (store.isolation.contains("promises")) return store.isolation.at("promises");
  if (is_set_to(store, ParameterInfo::Role::isolation, "snapshot")) return "snapshot_isolation";
  for (const char* level : {"read_committed", "serializable"}) {
    if (is_set_to(store, ParameterInfo::Role::isolation, level)) return level;
  }
  if (claims.on_partition == Claims::Partition::availability) return "read_uncommitted";
  return claims.otherwise == Claims::Else::latency ? "serializable" : "strict_serializable";
}

DefaultCheck claimed_consistency(const ServiceSettings& store, const Claims& claims) {
  if (claims.on_partition == Claims::Partition::consistency &&
      claims.otherwise == Claims::Else::consistency && claims.caveat.empty())
    return {"linearizable"};
  return {"convergence", "not checked: linearizable, which " + store.name +
                             " does not claim (choose with --check)"};
}

}  // namespace

DefaultCheck default_check(const Scenario& scenario, Progress& progress) {
  std::optional<DefaultCheck> other;
  for (const WorkloadSettings& workload : scenario.workloads) {
    const auto keeper = keeper_seen_by(scenario, workload.name);
    if (!keeper) continue;
    const ServiceSettings& store = scenario.services[*keeper];
    if (!has_replicas(*store.model, store.parameters.get())) continue;
    const DataKind kind = store.model->data_kind(store.parameters.get());
    if (kind == DataKind::registers)
      return is_plugin_model(*store.model)
                 ? claimed_consistency(store, deployed_claims(scenario, *keeper, progress))
                 : DefaultCheck{"linearizable"};
    if (other) continue;
    other =
        kind == DataKind::transactional
            ? DefaultCheck{claimed_isolation(store, deployed_claims(scenario, *keeper, progress))}
            : DefaultCheck{"strong_eventual", "not checked: what reads return"};
  }
  if (other) return *other;
  for (const ServiceSettings& service : scenario.services) {
    if (service.isolation.contains("promises")) return {service.isolation.at("promises")};
    for (const Checker* checker : service.checkers) {
      if (checker->check == nullptr) return {std::string(checker->name)};
    }
  }
  return {"linearizable"};
}

}  // namespace faultline
