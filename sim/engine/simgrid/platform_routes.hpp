// The routes of a platform file during a run. Private to sim/engine/simgrid.
//
// SimGrid computes a route when it is first used. The profiles of links are played here, as events:
// they change what routes add up to, and the bandwidth that SimGrid shares among transfers.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include <simgrid/s4u.hpp>

#include "sim/engine/carrier.hpp"
#include "sim/engine/platform_xml.hpp"

namespace faultline {

/// Loads and seals the platform. Errors name the user's file.
void load_platform_xml(simgrid::s4u::Engine& engine, const PlatformXml& xml);

struct FoundRoute {
  std::vector<simgrid::s4u::Link*> links;
  double latency = 0;
};
/// SimGrid's route, if there is one. With some platforms SimGrid aborts or hangs instead of saying
/// that there is none, so the reader tries routes in a child process first.
std::optional<FoundRoute> find_route(const simgrid::s4u::Host& from, const simgrid::s4u::Host& to);

class LinksByName {
 public:
  explicit LinksByName(const simgrid::s4u::Engine& engine);
  /// The link with this id, or both directions of a split-duplex link; empty if there is none.
  std::vector<simgrid::s4u::Link*> named(const std::string& id) const;

 private:
  std::map<std::string, simgrid::s4u::Link*> links_;
};

class PlatformRoutes {
 public:
  /// Loads the topology's platform file. Throws std::invalid_argument if it lacks a host.
  PlatformRoutes(simgrid::s4u::Engine& engine, EventQueue& queue, const Topology& topology);
  PlatformRoutes(const PlatformRoutes&) = delete;
  PlatformRoutes& operator=(const PlatformRoutes&) = delete;

  simgrid::s4u::Host* host(HostId id) const { return hosts_[index_of(id)]; }
  /// The reference stays valid, but its values hold only for this instant.
  const PlatformRoute& between(HostId from, HostId to);

 private:
  struct Link : PlatformLink {
    simgrid::s4u::Link* in_simgrid = nullptr;
    double extra_latency = 0;  ///< beyond the declared one; may be negative
    bool turned_off = false;
    bool starved = false;  ///< its profile has set the bandwidth to 0
  };
  struct Route : PlatformRoute {
    double declared_latency = 0;
    std::uint64_t version = 0;
  };
  /// A profile of a link, and how far it has been played.
  struct Playback {
    PlatformProfile profile;
    std::vector<Link*> links;
    std::size_t next = 0;
    Duration offset{0};  ///< The current repetition began at this time.
  };

  void find_hosts(const Topology& topology);
  Link& link_of(simgrid::s4u::Link* link);
  void look_up(Route& route, HostId from, HostId to);
  void add_up(Route& route) const;
  void schedule(std::size_t playback);
  void apply(Link& link, ProfileKind kind, double value);
  static void on_step(void* routes, std::uint64_t playback);
  static void on_bandwidth(void* link, std::uint64_t);

  EventQueue& queue_;
  const PathSettings& within_;
  std::vector<simgrid::s4u::Host*> hosts_;  ///< by host of the topology
  std::deque<Link> links_;                  ///< It is indexed by number, and grows on demand.
  std::unordered_map<const simgrid::s4u::Link*, std::size_t> numbers_;
  std::unordered_map<std::uint64_t, Route> routes_;  ///< It caches the routes by pair of hosts.
  std::vector<Playback> playbacks_;
  std::uint64_t version_ = 1;  ///< grows whenever a link changes
};

}  // namespace faultline
