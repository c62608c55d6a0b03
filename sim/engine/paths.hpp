// What a message meets between two hosts. Private to sim/engine.
#pragma once

#include <vector>

#include "sim/engine/carrier.hpp"

namespace faultline {

class Paths {
 public:
  /// Between the topology's zones; nothing yet if it has a platform file. The topology must stay
  /// where it is. Throws std::invalid_argument if a pair of regions has no link, or a mean latency
  /// is not finite.
  explicit Paths(const Topology& topology);
  /// With a platform file: its routes.
  void follow(Carrier& carrier) { carrier_ = &carrier; }

  /// Between two different hosts.
  const PathSettings& between(HostId from, HostId to) const {
    if (carrier_ != nullptr) return carrier_->platform_route(from, to).path;
    return *by_zones_[zone_of_[index_of(from)] * zones_ + zone_of_[index_of(to)]];
  }
  /// Between two different hosts; null without a platform file.
  const PlatformRoute* route(HostId from, HostId to) const {
    return carrier_ == nullptr ? nullptr : &carrier_->platform_route(from, to);
  }
  /// By pair of zones.
  const std::vector<const PathSettings*>& by_zones() const { return by_zones_; }

 private:
  std::vector<std::uint32_t> zone_of_;  ///< by host
  std::size_t zones_;
  std::vector<const PathSettings*> by_zones_;
  Carrier* carrier_ = nullptr;
};

}  // namespace faultline
