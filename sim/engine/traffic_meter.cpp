#include "sim/engine/traffic_meter.hpp"

#include "sim/engine/message_network.hpp"
#include "sim/engine/simulation.hpp"

namespace faultline {

// Kept out of the code that every message of a run without a bill goes through.
[[gnu::noinline]] void TrafficMeter::add(const Topology& topology, HostId from, HostId to,
                                         Bytes size) {
  const Role sender = roles_[index_of(from)];
  const Role receiver = roles_[index_of(to)];
  if (sender == Role::client) return;
  const Host& source = topology.hosts[index_of(from)];
  const Host& target = topology.hosts[index_of(to)];
  Sent& sent = sent_[index_of(from)];
  if (receiver == Role::client) {
    sent.internet += size;
  } else if (source.region != target.region) {
    sent.between_regions += size;
  } else if (source.zone != target.zone && sender == Role::server && receiver == Role::server) {
    sent.between_zones += size;
  }
}

TrafficMeter& traffic_meter_of(Simulation& simulation) {
  return dynamic_cast<MessageNetwork&>(simulation.network()).traffic_meter();
}

}  // namespace faultline
