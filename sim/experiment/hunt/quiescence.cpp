#include "sim/experiment/hunt/quiescence.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "sim/experiment/hunt/shrinking.hpp"
#include "sim/experiment/resilience/drill.hpp"
#include "sim/scenario/workload/workload.hpp"

namespace faultline {

std::optional<double> healing_time(const Scenario& scenario) {
  double healed = seconds(scenario.duration);
  for (const FaultSettings& fault : scenario.faults) {
    if (std::holds_alternative<Change>(fault.fault) || fault.kind == "flush") continue;
    if (!fault.length || (fault.every && fault.until == never)) return std::nullopt;
    healed = std::max(healed, seconds((fault.every ? fault.until : fault.at) + *fault.length));
  }
  return healed;
}

double slowest_timer(const Scenario& scenario) {
  double timer = 0;
  for (const ServiceSettings& service : scenario.services)
    timer = std::max(timer, resilience::longest_timer(service));
  return timer;
}

double convergence_time(const Scenario& scenario) { return 60 + 4 * slowest_timer(scenario); }

Json with_bounded_delays(Json written, const Json& own_faults) {
  constexpr double max_factor = 100;
  const Json::json_pointer factor("/link/latency_factor");
  const auto ends_after = [](const Json& fault, const Json& other) {
    return fault_time(fault) + fault_time(fault, "for") > fault_time(other);
  };
  std::vector<Json> kept;
  for (Json& fault : written["faults"]) {
    if (!fault.contains(factor) || std::ranges::contains(own_faults, fault)) continue;
    auto product = fault[factor].get<double>();
    for (const Json& other : kept) {
      if (ends_after(fault, other) && ends_after(other, fault))
        product *= other[factor].get<double>();
    }
    if (product > max_factor) {
      fault["link"].erase(factor.back());
    } else {
      kept.push_back(fault);
    }
  }
  return written;
}

Json extended_to(Json written, const Scenario& scenario, double end) {
  const std::string stop = fmt::format("{}s", seconds(scenario.duration));
  for (const WorkloadSettings& workload : scenario.workloads) {
    if (!is_passive(workload)) written["workloads"][workload.name].emplace("stop", stop);
  }
  written["duration"] = fmt::format("{}s", end);
  written.erase("interval");
  return written;
}

}  // namespace faultline
