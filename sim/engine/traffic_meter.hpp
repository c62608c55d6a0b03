// The bytes that each host has sent, by what a cloud provider charges for them.
#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include "sim/engine/topology.hpp"

namespace faultline {

class Simulation;

class TrafficMeter {
 public:
  enum class Role : std::uint8_t {
    server,
    managed,  ///< traffic within its region is free, in both directions
    client    ///< stands for the internet; what it sends is free
  };
  struct Sent {
    Bytes between_zones = 0;
    Bytes between_regions = 0;
    Bytes internet = 0;
  };

  /// It counts nothing before. `roles`: by host.
  void start(std::vector<Role> roles) {
    roles_ = std::move(roles);
    sent_.resize(roles_.size());
  }
  bool started() const { return !roles_.empty(); }
  void add(const Topology& topology, HostId from, HostId to, Bytes size);
  const Sent& sent(HostId host) const { return sent_[index_of(host)]; }

 private:
  std::vector<Role> roles_;
  std::vector<Sent> sent_;
};

TrafficMeter& traffic_meter_of(Simulation& simulation);

}  // namespace faultline
