// The bytes that each host has sent, by what a cloud provider charges for them.
#pragma once

#include <cstdint>
#include <map>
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
    edge,     ///< Only what a CDN sends to clients counts. What it receives is free.
    client    ///< stands for the internet; what it sends is free
  };
  struct Party {
    Role role = Role::managed;
    /// Unless it is 0: traffic within the group is free in a region, and among managed hosts also
    /// between regions.
    std::uint32_t group = 0;
  };
  struct Sent {
    Bytes between_zones = 0;
    std::map<std::uint32_t, Bytes> to_regions;
    Bytes internet = 0;
  };

  /// Nothing is counted before this call. `parties` is indexed by host.
  void start(std::vector<Party> parties) {
    parties_ = std::move(parties);
    sent_.resize(parties_.size());
  }
  bool started() const { return !parties_.empty(); }
  void add(const Topology& topology, HostId from, HostId to, Bytes size);
  const Sent& sent(HostId host) const { return sent_[index_of(host)]; }

 private:
  std::vector<Party> parties_;
  std::vector<Sent> sent_;
};

TrafficMeter& traffic_meter_of(Simulation& simulation);

}  // namespace faultline
