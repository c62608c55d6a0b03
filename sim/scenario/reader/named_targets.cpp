#include "sim/scenario/reader/named_targets.hpp"

namespace faultline {

std::vector<std::vector<std::string>> named_targets(const Scenario& scenario,
                                                    const FaultSettings& fault) {
  std::vector<std::vector<std::string>> groups(1);
  if (const auto* change = std::get_if<Change>(&fault.fault)) {
    for (const auto& step : change->steps)
      groups[0].push_back(scenario.services[step.service].name);
    return groups;
  }
  // Drills and platform files add faults on one named component.
  if (!fault.position) return {std::vector{fault.what}};
  const std::string key = fault.kind == "random_crashes" ? "crash" : fault.kind;
  const Json& given = scenario.as_run.at("faults").at(*fault.position).at(key);
  // A single name iterates as a list of one.
  for (const Json& side :
       given.is_object() ? given.at(key == "link" ? "between" : "target") : given) {
    if (key == "partition" && !groups[0].empty()) groups.emplace_back();
    for (const Json& name : side) groups.back().push_back(name.get<std::string>());
  }
  return groups;
}

}  // namespace faultline
