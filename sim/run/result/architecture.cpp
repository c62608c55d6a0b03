#include "sim/run/result/architecture.hpp"

#include <algorithm>
#include <set>
#include <string>
#include <variant>

#include "sim/scenario/scaling/scale_down.hpp"
#include "sim/scenario/workload/load_curve.hpp"

namespace faultline {
namespace {

Json workload_in_diagram(const Scenario& scenario, const WorkloadSettings& workload) {
  std::set<std::uint32_t> regions;
  for (const auto& [site, share] : workload.from) {
    const auto zone = workload.zones.find(site);
    if (share > 0) regions.insert(zone == workload.zones.end() ? site : zone->second.region);
  }
  const auto target = std::ranges::find(scenario.services, workload.target, &ServiceSettings::name);
  Json json = {{"target", target->written_name()}, {"regions", Json::array()}, {"rate", nullptr}};
  for (const auto region : regions) json["regions"].push_back(scenario.topology.regions[region]);
  if (workload.type != nullptr || has_stages(workload)) return json;
  const double scale = scenario.scaled ? scenario.scaled->scale : 1;
  if (const auto* open = std::get_if<PoissonArrivals>(&workload.arrivals))
    json["rate"] = open->rate / scale;
  if (const auto* even = std::get_if<ConstantArrivals>(&workload.arrivals)) {
    json["rate"] = even->rate / scale;
  }
  return json;
}

Json service_in_diagram(const Scenario& scenario, const ServiceSettings& service) {
  const auto preset = Json::json_pointer("/services") / service.name / "preset";
  Json json = {{"model", std::string(service.model->name())},
               {"preset", scenario.as_run.contains(preset) ? scenario.as_run[preset] : Json()},
               {"upstream", Json::array()},
               {"groups", service.copies},
               {"nodes", Json::array()}};
  for (const auto upstream : service.upstreams) {
    json["upstream"].push_back(scenario.services[upstream].written_name());
  }
  if (source_of(service)) json["consumes"] = json["upstream"][0];
  const Topology& topology = scenario.topology;
  for (std::size_t i = 0; i < service.hosts.size() - service.surge; ++i) {
    const Host& host = topology.hosts[index_of(service.hosts[i])];
    const std::string& region = topology.regions[host.region];
    std::string zone = topology.zones[host.zone].name;
    if (zone.starts_with(region + "/")) zone.erase(0, region.size() + 1);
    json["nodes"].push_back({{"name", service.node_name(i)},
                             {"host", host.name},
                             {"region", region},
                             {"zone", zone == region ? Json() : Json(zone)}});
    if (i % service.nodes_each() >= service.members_each()) json["nodes"].back()["spare"] = true;
  }
  return json;
}

}  // namespace

Json architecture_of(const Scenario& scenario) {
  Json json = {{"name", scenario.name},
               {"duration", seconds(scenario.duration)},
               {"workloads", Json::object()},
               {"services", Json::object()}};
  for (const WorkloadSettings& workload : scenario.workloads) {
    json["workloads"][workload.name] = workload_in_diagram(scenario, workload);
  }
  for (const ServiceSettings& service : scenario.services) {
    if (service.part_of.empty())
      json["services"][service.name] = service_in_diagram(scenario, service);
  }
  return json;
}

Json targets_of_fault(const Scenario& scenario, const FaultSettings& fault) {
  const auto names = [&](const std::vector<HostId>& hosts) {
    Json list = Json::array();
    for (const HostId host : hosts) list.push_back(scenario.topology.hosts[index_of(host)].name);
    return list;
  };
  Json json = {
      {"hosts", Json::array()}, {"nodes", Json::array()}, {"sides", nullptr}, {"one_way", false}};
  const auto add = [&](const auto& kind) {
    if constexpr (requires { kind.hosts; }) json["hosts"] = names(kind.hosts);
    if constexpr (requires { kind.one_way; }) json["one_way"] = kind.one_way;
    if constexpr (requires { kind.from; }) {
      json["sides"] = Json::array({names(kind.from), names(kind.to)});
    }
    if constexpr (requires { kind.groups; }) {
      for (const auto& group : kind.groups) json["sides"].push_back(names(group));
    }
    if constexpr (requires { kind.nodes; }) {
      for (const NodeRef node : kind.nodes) {
        json["nodes"].push_back(scenario.services[node.service].node_name(node.number));
      }
    }
  };
  std::visit(add, fault.fault);
  return json;
}

}  // namespace faultline
