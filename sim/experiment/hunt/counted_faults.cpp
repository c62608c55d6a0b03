#include "sim/experiment/hunt/counted_faults.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/experiment/refuse.hpp"
#include "sim/scenario/fault/roles.hpp"
#include "sim/scenario/schema/parameter_roles.hpp"

namespace faultline {
namespace {

CountedFaults claimed_faults(const Scenario& scenario, bool draws_clients) {
  CountedFaults counted;
  for (const ServiceSettings& service : scenario.services) {
    if (find_role(service.model->parameters(), ParameterInfo::Role::durability) != nullptr &&
        !has_durability(service, "fsync"))
      counted.unclaimed["power_loss"] =
          service.name + " does not sync before it acknowledges (durability)";
    if (service.has_manual_failover)
      counted.unclaimed["operation"] = "a promotion by hand loses what the replica lacks";
    if (!has_leader(*service.model))
      counted.unclaimed["retry"] = "a store without a leader need not recognise a repeated write";
  }
  if (scenario.services.size() > 1)
    counted.unclaimed["duplicate"] = "calls between services need not be idempotent";
  for (const char* kind : {"power_loss", "restart", "delay", "duplicate", "retry", "operation"}) {
    if (!counted.unclaimed.contains(kind)) set_hazard(counted.hazards, kind);
  }
  if (draws_clients) return counted;
  counted.hazards.retry = false;  // the clients are the scenario's own
  counted.unclaimed.erase("retry");
  return counted;
}

}  // namespace

CountedFaults counted_faults(const HuntOptions& options, const Scenario& scenario) {
  if (options.hazards.empty()) return claimed_faults(scenario, !options.drawn.empty());
  Hazards named{.crash = false, .partition = false, .pause = false, .loss = false};
  for (const std::string& name : options.hazards) {
    if (!set_hazard(named, name))
      refuse("--faults " + name,
             fmt::format("unknown kind of fault ({})", fmt::join(hazard_names(), ", ")));
  }
  return {named, {}};
}

bool wipes_state(const Scenario& scenario) {
  const bool in_memory = std::ranges::any_of(scenario.services, [](const ServiceSettings& each) {
    return has_durability(each, "memory");
  });
  return std::ranges::any_of(scenario.faults, [&](const FaultSettings& fault) {
    const auto* crash = std::get_if<CrashFault>(&fault.fault);
    return crash != nullptr && (in_memory || crash->disk == DiskFate::lost);
  });
}

}  // namespace faultline
