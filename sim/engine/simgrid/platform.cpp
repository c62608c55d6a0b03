#include "sim/engine/simgrid/platform.hpp"

#include <algorithm>
#include <stdexcept>

namespace faultline {
namespace sg = simgrid::s4u;

Platform::Platform(sg::Engine& engine, const Topology& topology,
                   const std::vector<const PathSettings*>& paths)
    : within_(topology.within_zone) {
  if (topology.platform_file) {
    load(engine, topology);
  } else {
    ports_ = new Ports(topology, paths);  // SimGrid owns it
  }
}

/// Hosts are found by name; those that the file does not have (a region's clients) stand beside the
/// first host of their region.
void Platform::load(sg::Engine& engine, const Topology& topology) {
  engine.load_platform(*topology.platform_file);
  engine.seal_platform();  // routes are asked for before the engine runs
  for (const Host& host : topology.hosts) {
    sg::Host* found = sg::Host::by_name_or_null(host.name);
    for (std::size_t i = 0; found == nullptr && i < hosts_.size(); ++i) {
      if (topology.hosts[i].region == host.region) found = hosts_[i];
    }
    if (found == nullptr) {
      throw std::invalid_argument("the platform file has no host " + host.name);
    }
    hosts_.push_back(found);
  }
}

std::optional<Platform::Ends> Platform::connect(HostId from, HostId to) {
  if (ports_ == nullptr) return Ends{hosts_[index_of(from)], hosts_[index_of(to)]};
  sg::Host* const sender = ports_->take(from);
  if (sender == nullptr) return std::nullopt;
  sg::Host* const receiver = ports_->take(to);
  if (receiver != nullptr) return Ends{sender, receiver};
  ports_->give_back(from);
  return std::nullopt;
}

void Platform::disconnect(HostId from, HostId to) {
  if (ports_ == nullptr) return;
  ports_->give_back(from);
  ports_->give_back(to);
}

bool Platform::apart(HostId from, HostId to) const {
  return ports_ == nullptr ? hosts_[index_of(from)] != hosts_[index_of(to)] : from != to;
}

sg::Host* Platform::any_host() const { return ports_ == nullptr ? hosts_.front() : ports_->any(); }

Simulation::Route Platform::route(HostId from, HostId to) {
  if (from == to) return {loopback_latency, within_.bandwidth};
  if (ports_ == nullptr) {
    const PathSettings& met = path(from, to);
    return {from_seconds(met.latency.mean()), met.bandwidth};
  }
  const auto ends = connect(from, to);
  if (!ends) throw std::logic_error("all ports are taken");
  const Simulation::Route route = route_between(*ends);
  disconnect(from, to);
  return route;
}

Simulation::Route Platform::route_between(Ends ends) const {
  std::vector<sg::Link*> links;
  double latency = 0;
  ends.from->route_to(ends.to, links, &latency);
  Bandwidth bandwidth = 1e18;
  for (const sg::Link* link : links) bandwidth = std::min(bandwidth, link->get_bandwidth());
  return {from_seconds(latency), bandwidth};
}

const PathSettings& Platform::path(HostId from, HostId to) const {
  const auto [place, inserted] = routes_.try_emplace(
      pair_of(static_cast<std::uint32_t>(from), static_cast<std::uint32_t>(to)));
  if (!inserted) return place->second;
  // Those of a topology that stand on one host of the file are neighbours.
  Simulation::Route route{from_seconds(within_.latency.mean()), within_.bandwidth};
  if (apart(from, to)) route = route_between({hosts_[index_of(from)], hosts_[index_of(to)]});
  place->second.latency = Distribution::constant(seconds(route.latency));
  place->second.bandwidth = route.bandwidth;
  return place->second;
}

}  // namespace faultline
