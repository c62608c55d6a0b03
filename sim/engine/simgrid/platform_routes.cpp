#include "sim/engine/simgrid/platform_routes.hpp"

#include <algorithm>
#include <cstdio>
#include <limits>
#include <memory>
#include <new>
#include <stdexcept>
#include <utility>

#include <sys/mman.h>

#include "sim/core/text.hpp"
#include "sim/core/to_size.hpp"
#include "sim/engine/platform_file.hpp"
#include "sim/os/os.hpp"

namespace faultline {
namespace sg = simgrid::s4u;

void load_platform_xml(sg::Engine& engine, const PlatformXml& xml) {
  os::require_native("the platform file " + xml.path);
  // SimGrid reads only files; this one is in memory.
  const auto close_file = [](std::FILE* file) { static_cast<void>(std::fclose(file)); };
  const std::unique_ptr<std::FILE, decltype(close_file)> file(
      ::fdopen(::memfd_create("platform", MFD_CLOEXEC), "w"), close_file);
  if (!file || std::fputs(xml.for_simgrid.c_str(), file.get()) < 0 ||
      std::fflush(file.get()) != 0) {
    throw BadValue(xml.path + ": cannot make a copy in memory");
  }
  const std::string copy = "/proc/self/fd/" + std::to_string(::fileno(file.get()));
  try {
    engine.load_platform(copy);
    engine.seal_platform();  // Routes are needed before the engine runs.
  } catch (const std::bad_alloc&) {
    throw;
  } catch (const std::exception& error) {
    const std::string message = error.what();
    const std::size_t at = message.find(copy);
    if (at == std::string::npos) throw;
    throw BadValue(xml.path + message.substr(at + copy.size()));
  }
}

std::optional<FoundRoute> find_route(const sg::Host& from, const sg::Host& to) {
  FoundRoute route;
  try {
    from.route_to(&to, route.links, &route.latency);
  } catch (const std::logic_error&) {  // Floyd, Dijkstra and star zones throw if there is no route.
    return std::nullopt;
  }
  if (route.links.empty() && route.latency <= 0) return std::nullopt;
  return route;
}

LinksByName::LinksByName(const sg::Engine& engine) {
  for (sg::Link* link : engine.get_all_links()) links_.emplace(link->get_name(), link);
}

std::vector<sg::Link*> LinksByName::named(const std::string& id) const {
  const auto up = links_.find(id + "_UP");
  const auto down = links_.find(id + "_DOWN");
  if (const auto link = links_.find(id); link != links_.end()) return {link->second};
  if (up != links_.end() && down != links_.end()) return {up->second, down->second};
  return {};
}

PlatformRoutes::PlatformRoutes(sg::Engine& engine, EventQueue& queue, const Topology& topology)
    : queue_(queue), within_(topology.within_zone) {
  PlatformXml xml = read_platform_xml(topology.platform_file.value_or(""));
  load_platform_xml(engine, xml);
  find_hosts(topology);
  const LinksByName links(engine);
  for (PlatformProfile& profile : xml.profiles) {
    if (!is_of_link(profile.kind)) continue;  // The profiles of hosts become faults.
    std::vector<Link*> ways;
    for (sg::Link* way : links.named(profile.resource)) ways.push_back(&link_of(way));
    playbacks_.push_back({std::move(profile), std::move(ways)});
    schedule(playbacks_.size() - 1);
  }
}

void PlatformRoutes::find_hosts(const Topology& topology) {
  std::vector<sg::Host*> first_of_region(topology.regions.size(), nullptr);
  for (const Host& each : topology.hosts) {
    sg::Host* found = sg::Host::by_name_or_null(each.name);
    if (found == nullptr && each.name.starts_with(clients_prefix)) {
      const std::string beside = each.name.substr(clients_prefix.size());
      if (beside != topology.regions[each.region]) found = sg::Host::by_name_or_null(beside);
      if (found == nullptr) found = first_of_region[each.region];
    }
    if (found == nullptr) throw std::invalid_argument("the platform file has no host " + each.name);
    if (first_of_region[each.region] == nullptr) first_of_region[each.region] = found;
    hosts_.push_back(found);
  }
}

PlatformRoutes::Link& PlatformRoutes::link_of(sg::Link* link) {
  const auto [place, is_new] = numbers_.try_emplace(link, links_.size());
  if (is_new) {
    const bool shared = link->get_sharing_policy() != sg::Link::SharingPolicy::FATPIPE;
    links_.push_back({{place->second, link->get_bandwidth(), shared, link->get_name()}, link});
  }
  return links_[place->second];
}

const PlatformRoute& PlatformRoutes::between(HostId from, HostId to) {
  Route& route = routes_[index_of(from) * hosts_.size() + index_of(to)];
  if (route.version == 0) look_up(route, from, to);
  if (route.version != version_) add_up(route);
  return route;
}

void PlatformRoutes::look_up(Route& route, HostId from, HostId to) {
  if (host(from) == host(to)) {  // clients, and the host that they stand beside
    route.declared_latency = within_.latency.mean();
  } else if (const auto found = find_route(*host(from), *host(to))) {
    route.declared_latency = found->latency;
    for (sg::Link* link : found->links) route.links.push_back(&link_of(link));
  } else {
    route.exists = false;
    route.declared_latency = max_link_latency;  // so that it is never the nearest
  }
}

void PlatformRoutes::add_up(Route& route) const {
  double latency = route.declared_latency;
  route.path.bandwidth =
      route.links.empty() ? within_.bandwidth : std::numeric_limits<Bandwidth>::max();
  route.up = route.exists;
  for (const PlatformLink* each : route.links) {
    const Link& link = links_[each->number];
    latency += link.extra_latency;
    route.path.bandwidth = std::min(route.path.bandwidth, link.bandwidth);
    if (link.turned_off || link.starved) route.up = false;
  }
  route.path.latency = Distribution::constant(seconds(from_seconds(std::max(latency, 0.0))));
  route.version = version_;
}

void PlatformRoutes::schedule(std::size_t playback) {
  Playback& played = playbacks_[playback];
  if (played.next == played.profile.steps.size()) {
    if (!played.profile.period) return;
    played.next = 0;
    played.offset += *played.profile.period;
  }
  queue_.at(played.profile.steps[played.next].at + played.offset, on_step, this, playback);
}

void PlatformRoutes::on_step(void* routes, std::uint64_t playback) {
  auto& self = *static_cast<PlatformRoutes*>(routes);
  Playback& played = self.playbacks_[to_size(playback)];
  const double value = played.profile.steps[played.next++].value;
  for (Link* link : played.links) self.apply(*link, played.profile.kind, value);
  ++self.version_;
  self.schedule(to_size(playback));
}

void PlatformRoutes::apply(Link& link, ProfileKind kind, double value) {
  if (kind == ProfileKind::link_state) {
    link.turned_off = value <= 0;
  } else if (kind == ProfileKind::latency) {
    link.extra_latency = value - link.in_simgrid->get_latency();
  } else {
    link.starved = value == 0;
    if (link.starved) return;
    link.bandwidth = value;
    queue_.synchronised(on_bandwidth, &link);
  }
}

void PlatformRoutes::on_bandwidth(void* link, std::uint64_t) {
  const auto& changed = *static_cast<Link*>(link);
  changed.in_simgrid->set_bandwidth(changed.bandwidth);
}

}  // namespace faultline
