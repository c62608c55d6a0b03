// A topology as SimGrid's platform: the SimGrid hosts between which transfers run. Private to
// sim/engine/simgrid.
//
// Without a platform file the SimGrid hosts are ports (ports.hpp). SimGrid's routes have exactly
// the means of the topology's paths, whichever of them is the longest.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include <simgrid/s4u.hpp>

#include "sim/engine/simgrid/platform_routes.hpp"
#include "sim/engine/simgrid/ports.hpp"
#include "sim/engine/simulation.hpp"

namespace faultline {

class Platform {
 public:
  /// Builds the platform in `engine`, with `paths` by pair of the topology's zones, or loads the
  /// topology's platform file. Throws std::invalid_argument if that has not all hosts.
  Platform(simgrid::s4u::Engine& engine, EventQueue& queue, const Topology& topology,
           const std::vector<const PathSettings*>& paths);

  /// The SimGrid hosts that a transfer runs between.
  struct Ends {
    simgrid::s4u::Host* from;
    simgrid::s4u::Host* to;
  };
  /// Gives both hosts what a transfer needs, until disconnect(); nothing if there are not enough
  /// ports. Precondition: apart().
  std::optional<Ends> connect(HostId from, HostId to);
  void disconnect(HostId from, HostId to);
  /// Whether the two have a link between them.
  bool apart(HostId from, HostId to);
  /// Some host of SimGrid's.
  simgrid::s4u::Host* any_host() const;

  /// What SimGrid's route between two hosts adds up to. Throws std::logic_error if there is no port
  /// left for them.
  Simulation::Route route(HostId from, HostId to);
  /// With a platform file: what a message between two different hosts meets.
  const PlatformRoute& file_route(HostId from, HostId to) { return file_->between(from, to); }

 private:
  Simulation::Route route_between(Ends ends) const;

  Ports* ports_ = nullptr;  ///< SimGrid's engine owns them; null with a platform file
  PathSettings within_;
  std::unique_ptr<PlatformRoutes> file_;  ///< null without a platform file
};

}  // namespace faultline
