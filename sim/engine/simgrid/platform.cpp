#include "sim/engine/simgrid/platform.hpp"

#include <algorithm>
#include <stdexcept>

namespace faultline {
namespace sg = simgrid::s4u;

Platform::Platform(sg::Engine& engine, EventQueue& queue, const Topology& topology,
                   const std::vector<const PathSettings*>& paths)
    : within_(topology.within_zone) {
  if (topology.platform_file) {
    file_ = std::make_unique<PlatformRoutes>(engine, queue, topology);
  } else {
    ports_ = new Ports(topology, paths);  // SimGrid owns it
  }
}

std::optional<Platform::Ends> Platform::connect(HostId from, HostId to) {
  if (ports_ == nullptr) return Ends{file_->host(from), file_->host(to)};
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

bool Platform::apart(HostId from, HostId to) {
  return from != to && (ports_ != nullptr || !file_route(from, to).links.empty());
}

sg::Host* Platform::any_host() const {
  return ports_ == nullptr ? file_->host(HostId{}) : ports_->any();
}

Simulation::Route Platform::route(HostId from, HostId to) {
  if (from == to) return {loopback_latency, within_.bandwidth};
  if (ports_ == nullptr) {
    const PathSettings& met = file_route(from, to).path;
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

}  // namespace faultline
