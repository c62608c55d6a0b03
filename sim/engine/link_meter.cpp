#include "sim/engine/link_meter.hpp"

#include <utility>

#include "sim/engine/message_network.hpp"

namespace faultline {

// Rarely needed, so kept out of the code that every message goes through.
[[gnu::noinline]] void LinkMeter::add(const PlatformRoute& route, Bytes size) {
  for (const PlatformLink* link : route.links) {
    if (!link->shared) continue;
    if (link->number >= open_.size()) open_.resize(link->number + 1);
    Link& counted = open_[link->number];
    if (counted.name.empty()) counted.name = link->name;
    counted.load.bytes += size;
    counted.load.busy += static_cast<double>(size) / link->bandwidth;
  }
}

void LinkMeter::close_phase(std::size_t phase, std::size_t phases) {
  if (closed_.size() > phases + 1) closed_[phases] = std::move(closed_.back());  // It ended early.
  closed_.resize(phases + 1);
  for (Link& link : open_) {
    const Load load = std::exchange(link.load, {});
    link.closed_busy += load.busy;
    if (phase == phases || load.bytes == 0) continue;
    for (const std::size_t each : {phase, phases}) {
      Load& sum = closed_[each][link.name];
      sum.bytes += load.bytes;
      sum.busy += load.busy;
    }
  }
}

const LinkMeter::Loads& LinkMeter::loads(std::size_t phase) const {
  static const Loads none;
  return phase < closed_.size() ? closed_[phase] : none;
}

std::map<std::string, double> LinkMeter::busy() const {
  std::map<std::string, double> all;
  for (const Link& link : open_) {
    if (!link.name.empty()) all[link.name] = link.closed_busy + link.load.busy;
  }
  return all;
}

LinkMeter& link_meter_of(Simulation& simulation) {
  return dynamic_cast<MessageNetwork&>(simulation.network()).link_meter();
}

}  // namespace faultline
