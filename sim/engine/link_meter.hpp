// What is sent into the shared links of a platform file, by phase. Messages and transfers count
// alike, at the instant when they are sent, so both fidelities measure the same thing.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "sim/engine/topology.hpp"

namespace faultline {

class Simulation;
struct PlatformRoute;

class LinkMeter {
 public:
  struct Load {
    Bytes bytes = 0;
    double busy = 0;  ///< seconds that these bytes take, at the bandwidth that each of them met
  };
  using Loads = std::map<std::string, Load>;  ///< by name of the link

  void add(const PlatformRoute& route, Bytes size);
  /// Assigns the traffic since the last call to `phase`, or drops it if `phase` equals `phases`.
  void close_phase(std::size_t phase, std::size_t phases);
  /// The links that were used in a phase; the number of phases stands for all of them together.
  const Loads& loads(std::size_t phase) const;

  /// By name of the link: Load::busy since the start of the run.
  std::map<std::string, double> busy() const;

 private:
  struct Link {
    std::string name;
    Load load;
    double closed_busy = 0;
  };
  std::vector<Link> open_;  ///< by PlatformLink::number
  std::vector<Loads> closed_;
};

/// The meter stays empty without a platform file.
LinkMeter& link_meter_of(Simulation& simulation);

}  // namespace faultline
