#include "models/replication/place_rules.hpp"

#include <algorithm>
#include <span>
#include <vector>

#include "sim/core/text.hpp"
#include "sim/scenario/topology_draft.hpp"

namespace faultline::replication {
namespace {

const Topology& topology_of(const ScenarioDraft& draft) {
  return dynamic_cast<const TopologyDraft&>(draft).topology();
}

}  // namespace

PlaceNames place_names(const ScenarioDraft& draft, const ServiceSettings& service) {
  PlaceNames names{service.name, {}};
  for (const Zone& zone : topology_of(draft).zones) names.zone_names.push_back(zone.name);
  return names;
}

ServiceView view_of_copy(const ScenarioDraft& draft, const ServiceSettings& service,
                         std::size_t copy) {
  const Topology& topology = topology_of(draft);
  ServiceView view;
  const std::size_t nodes = service.nodes_each();
  for (const HostId host : std::span(service.hosts).subspan(copy * nodes, nodes)) {
    view.nodes.push_back(static_cast<EndpointId>(view.nodes.size()));
    view.zones.push_back(topology.hosts[index_of(host)].zone);
    view.regions.push_back(topology.hosts[index_of(host)].region);
  }
  view.roster = Roster::initial(service.members, nodes);
  return view;
}

bool check_places(ScenarioDraft& draft, const ServiceSettings& service, const char* parameter,
                  const std::optional<std::string>& list) {
  if (!list) return true;
  std::vector<std::string> known = topology_of(draft).regions;
  for (const Zone& zone : topology_of(draft).zones) {
    if (!std::ranges::contains(known, zone.name)) known.push_back(zone.name);
  }
  for (std::size_t number = 0; number < service.nodes_each(); ++number) {
    known.push_back(service.name + "/" + std::to_string(number));
  }
  for (const std::string& place : places_in(*list)) {
    if (std::ranges::contains(known, place)) continue;
    draft.refuse(
        service, parameter,
        "unknown region, zone or node \"" + place + "\" (" + suggestion(place, known) + ")");
    return false;
  }
  return true;
}

}  // namespace faultline::replication
