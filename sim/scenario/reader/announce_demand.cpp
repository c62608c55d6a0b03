// Tells each service what the workloads will ask of it (model/demand.hpp).
#include <algorithm>
#include <memory>
#include <numeric>
#include <set>

#include "sim/components/rpc/weights.hpp"
#include "sim/core/to_size.hpp"
#include "sim/scenario/reader/reading.hpp"
#include "sim/scenario/schema/parameter_roles.hpp"
#include "sim/scenario/workload/key_chooser.hpp"
#include "sim/scenario/workload/load_curve.hpp"

namespace faultline {
namespace {

/// Operations a second, on average.
struct MeanRate {
  const WorkloadSettings& workload;

  /// A workload with stages counts with the load that it starts with, unless that is zero.
  double initial_load() const {
    const LoadCurve curve = load_curve(workload);
    const Duration active = workload.stop - workload.start;
    const double initial = curve.at(Duration::zero());
    return initial > 0 ? initial : curve.area_until(active) / seconds(active);
  }

  double operator()(const PoissonArrivals&) const { return initial_load(); }
  double operator()(const ConstantArrivals&) const { return initial_load(); }
  double operator()(const BurstArrivals& arrivals) const {
    const double share = seconds(arrivals.burst_length) / seconds(arrivals.period);
    return share * arrivals.burst_rate + (1 - share) * arrivals.rate;
  }
  double operator()(const DiurnalArrivals& arrivals) const {
    return (arrivals.low + arrivals.high) / 2;
  }
  double operator()(const TraceArrivals& trace) const {
    if (!trace.totals.empty()) {
      return trace.totals.back().requests / seconds(trace.totals.back().at - trace.totals[0].at);
    }
    if (trace.entries.empty()) return 0;
    const double span = seconds(trace.entries.back().at - trace.entries.front().at);
    return static_cast<double>(trace.entries.size()) / std::max(span, 1.0);
  }
  double operator()(const ClosedLoop& loop) const {
    constexpr double assumed_latency = 1e-3;
    return initial_load() / (loop.think.mean() + assumed_latency);
  }
};

double rate_per_weight(const WorkloadSettings& workload) {
  double weights = std::accumulate(workload.mix.begin(), workload.mix.end(), 0.0);
  for (const auto& endpoint : workload.endpoints) weights += endpoint.weight;
  return std::visit(MeanRate{workload}, workload.arrivals) / weights;
}

Demand demand_of(const WorkloadSettings& workload) {
  Demand demand;
  demand.keys = workload.keys.count;
  demand.draw_key = [chooser = KeyChooser(workload.keys)](RandomStream& random) {
    return chooser.choose(random);
  };
  if (const auto* trace = std::get_if<TraceArrivals>(&workload.arrivals)) {
    auto keys = std::make_shared<std::vector<Key>>();
    for (const TraceArrivals::Entry& entry : trace->entries) {
      if (entry.has_key) keys->push_back(entry.key);
    }
    if (!keys->empty()) {
      demand.keys = keys->size();
      demand.draw_key = [keys](RandomStream& random) {
        return (*keys)[to_size(random.below(keys->size()))];
      };
    }
  }
  const double rate = rate_per_weight(workload);
  const auto rate_of = [&](OperationKind kind) {
    return rate * workload.mix[static_cast<std::size_t>(kind)];
  };
  demand.read_rate = rate_of(OperationKind::get) + rate_of(OperationKind::read_modify_write);
  demand.write_rate = rate_of(OperationKind::put) + rate_of(OperationKind::read_modify_write);
  demand.value_size = workload.value_size;
  demand.row_size = workload.row_size;
  for (const auto& [site, share] : workload.from) {
    const auto zone = workload.zones.find(site);
    demand.from.emplace_back(zone == workload.zones.end() ? site : zone->second.region, share);
  }
  return demand;
}

/// Whether `workload` is among the first that reach a service; a later one is a change of load.
bool starts_first(const Scenario& scenario, const WorkloadSettings& workload,
                  std::uint32_t position) {
  for (std::size_t i = 0; i < scenario.workloads.size(); ++i) {
    const WorkloadSettings& other = scenario.workloads[i];
    if (other.type != nullptr || other.start >= workload.start) continue;
    if (reaches(scenario.services, target_of(scenario, i), position)) return false;
  }
  return true;
}

double latency_between(const Topology& topology, std::uint32_t one, std::uint32_t other) {
  for (const RegionLink& link : topology.links) {
    if (std::minmax(link.from, link.to) == std::minmax(one, other)) return link.path.latency.mean();
  }
  return 0;
}

/// The nodes of one service in one region.
struct SiteDemand {
  std::uint32_t service, region;
  Demand demand;
};

/// How a name divides the demand while all its sites are healthy, which leaves a standby none.
/// Empty if the service chooses no site.
std::vector<SiteDemand> demand_by_site(const Scenario& scenario, const ServiceSettings& name,
                                       const Demand& demand) {
  if (name.model->resolver(name.parameters.get()) == nullptr) return {};
  using Role = ParameterInfo::Role;
  const bool by_weight = is_set_to(name, Role::site_policy, "weighted");
  const bool by_distance = is_set_to(name, Role::site_policy, "nearest");
  if (!by_weight && !by_distance && !is_set_to(name, Role::site_policy, "failover")) return {};
  std::vector<SiteDemand> sites;
  for (const std::uint32_t service : name.upstreams) {
    std::set<std::uint32_t> regions;
    for (const HostId host : scenario.services[service].hosts) {
      const std::uint32_t region = scenario.topology.hosts[index_of(host)].region;
      if (regions.insert(region).second) sites.push_back({service, region, demand});
    }
  }
  std::vector<double> weights(sites.size());
  if (by_weight) {
    weights =
        read_weights(std::get<std::string>(value_in_role(name, Role::site_weights)), sites.size());
  } else {
    for (const auto& clients : demand.from) {
      const auto first = std::ranges::min_element(sites, {}, [&](const SiteDemand& site) {
        return by_distance ? latency_between(scenario.topology, clients.first, site.region) : 0;
      });
      weights[static_cast<std::size_t>(first - sites.begin())] += clients.second;
    }
  }
  const double total = std::accumulate(weights.begin(), weights.end(), 0.0);
  for (std::size_t i = 0; i < sites.size(); ++i) {
    sites[i].demand.read_rate *= weights[i] / total;
    sites[i].demand.write_rate *= weights[i] / total;
    sites[i].demand.from = {{sites[i].region, 1}};
  }
  return sites;
}

/// Tells a service and all that it reaches, but for those that are `told` already.
void announce_to_all(Scenario& scenario, const WorkloadSettings& workload, std::uint32_t position,
                     const Demand& demand, std::set<std::uint32_t>& told) {
  if (!told.insert(position).second) return;
  const ServiceSettings& service = scenario.services[position];
  if (starts_first(scenario, workload, position))
    service.model->expect_demand(service.parameters.get(), demand);
  const std::vector<SiteDemand> sites = demand_by_site(scenario, service, demand);
  for (const SiteDemand& site : sites) {
    std::set<std::uint32_t> told_of_site = told;
    announce_to_all(scenario, workload, site.service, site.demand, told_of_site);
  }
  for (std::uint32_t next = 0; sites.empty() && next < scenario.services.size(); ++next) {
    if (std::ranges::contains(service.upstreams, next) ||
        source_of(scenario.services[next]) == position)
      announce_to_all(scenario, workload, next, demand, told);
  }
}

/// Follows one kind of request, which endpoints turn into others.
void announce(Scenario& scenario, const WorkloadSettings& workload, std::uint32_t position,
              OperationKind kind, const Demand& demand) {
  const ServiceSettings& service = scenario.services[position];
  void* const parameters = service.parameters.get();
  const auto pass_on = [&](std::size_t upstream, OperationKind sent, const Demand& part) {
    announce(scenario, workload, service.upstreams[upstream], sent, part);
  };
  if (starts_first(scenario, workload, position)) service.model->expect_demand(parameters, demand);
  service.model->pass_demand(parameters, kind, demand, pass_on);
  const std::vector<SiteDemand> sites = demand_by_site(scenario, service, demand);
  for (const SiteDemand& site : sites)
    announce(scenario, workload, site.service, kind, site.demand);
  for (std::size_t i = 0; sites.empty() && i < service.upstreams.size(); ++i) {
    if (service.model->passes_on(parameters, i, kind)) pass_on(i, kind, demand);
  }
}

/// If the workload calls endpoints, announces each kind of its requests; else returns false.
bool announce_to_endpoints(Scenario& scenario, const WorkloadSettings& workload,
                           std::uint32_t target) {
  auto mix = workload.endpoints;
  for (std::size_t kind = 0; kind < operation_kinds; ++kind) {
    const auto each = static_cast<OperationKind>(kind);
    if (workload.mix[kind] > 0)
      mix.push_back({each, each == OperationKind::get, workload.mix[kind]});
  }
  if (std::ranges::none_of(mix, [&](const auto& part) {
        return who_answers(scenario.services, scenario.services[target], part.kind)
            .model->has_endpoints();
      })) {
    return false;
  }
  Demand demand = demand_of(workload);
  for (const auto& part : mix) {
    const double rate = part.weight * rate_per_weight(workload);
    demand.read_rate = part.safe ? rate : 0;
    demand.write_rate = part.safe ? 0 : rate;
    announce(scenario, workload, target, part.kind, demand);
  }
  return true;
}

/// A real system has data before the run. A bare model starts empty, unless it has a `row_size`.
double row_size_for(const Scenario& scenario, const WorkloadSettings& workload,
                    std::uint32_t target) {
  const auto keeper = keeper_of(scenario.services, target);
  if (!keeper) return 0;
  const ServiceSettings& store = scenario.services[*keeper];
  if (find_role(store.model->parameters(), ParameterInfo::Role::row_size) == nullptr) return 0;
  const ParameterValue own = value_in_role(store, ParameterInfo::Role::row_size);
  if (const auto* text = std::get_if<std::string>(&own)) return parse_quantity(*text, Unit::size);
  return store.preset.empty() ? 0 : std::min(workload.value_size.mean(), 1e12);
}

}  // namespace

void announce_demand(Scenario& scenario) {
  for (std::size_t i = 0; i < scenario.workloads.size(); ++i) {
    WorkloadSettings& workload = scenario.workloads[i];
    const std::uint32_t target = target_of(scenario, i);
    workload.row_size = static_cast<Bytes>(row_size_for(scenario, workload, target));
    if (workload.type != nullptr || announce_to_endpoints(scenario, workload, target)) continue;
    std::set<std::uint32_t> told;
    announce_to_all(scenario, workload, target, demand_of(workload), told);
  }
}

}  // namespace faultline
