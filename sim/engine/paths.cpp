#include "sim/engine/paths.hpp"

#include <cmath>
#include <stdexcept>

namespace faultline {

Paths::Paths(const Topology& topology) : zones_(topology.zones.size()) {
  if (topology.platform_file) return;
  const std::size_t regions = topology.regions.size();
  std::vector<const PathSettings*> between(regions * regions, nullptr);
  for (const RegionLink& link : topology.links) {
    between[link.from * regions + link.to] = between[link.to * regions + link.from] = &link.path;
  }
  for (const Host& host : topology.hosts) zone_of_.push_back(host.zone);
  by_zones_.resize(zones_ * zones_);
  for (std::size_t a = 0; a < zones_; ++a) {
    for (std::size_t b = 0; b < zones_; ++b) {
      const std::size_t from = topology.zones[a].region;
      const std::size_t to = topology.zones[b].region;
      const PathSettings* path = between[from * regions + to];
      if (from == to) path = a == b ? &topology.within_zone : &topology.between_zones;
      if (path == nullptr) {
        throw std::invalid_argument("no link between the regions " + topology.regions[from] +
                                    " and " + topology.regions[to]);
      }
      if (!std::isfinite(path->latency.mean())) {
        throw std::invalid_argument("the latency between " + topology.zones[a].name + " and " +
                                    topology.zones[b].name +
                                    " has no finite mean (the Pareto shape must be above 1)");
      }
      by_zones_[a * zones_ + b] = path;
    }
  }
}

}  // namespace faultline
