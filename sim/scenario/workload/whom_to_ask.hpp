// Which nodes of a service the clients of a workload ask, as they see them from where they are.
#pragma once

#include <string>
#include <vector>

#include "sim/model/contact.hpp"
#include "sim/model/endpoint.hpp"
#include "sim/scenario/workload/settings.hpp"

namespace faultline {

/// `of_model`: the rule of the service whose nodes are asked.
inline Contact rule_of(const WorkloadSettings& settings, Contact of_model) {
  switch (settings.contact) {
    case WorkloadSettings::ContactRule::nearest:
      return Contact::nearest;
    case WorkloadSettings::ContactRule::random:
      return Contact::random;
    case WorkloadSettings::ContactRule::round_robin:
      return Contact::round_robin;
    case WorkloadSettings::ContactRule::by_key:
      return Contact::by_key;
    case WorkloadSettings::ContactRule::model:
      break;
  }
  return of_model;
}

/// `site`: as in WorkloadSettings::from.
inline ClientSite site_of(const WorkloadSettings& settings, std::uint32_t site,
                          const std::vector<std::string>& region_names) {
  if (const auto zone = settings.zones.find(site); zone != settings.zones.end())
    return zone->second;
  return {site < region_names.size() ? region_names[site] : std::to_string(site), site};
}

inline NodeOrder order_from(HostId host, const World& world, Contact rule,
                            const std::vector<EndpointId>& nodes, bool knows_zones = true) {
  return NodeOrder::of(rule, nodes, distance_from(world, host, knows_zones));
}

}  // namespace faultline
