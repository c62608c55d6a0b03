#include "sim/engine/busy_links.hpp"

namespace faultline {

template <class Visit>
void BusyLinks::for_each_link(HostId from, HostId to, Visit visit) const {
  if (const PlatformRoute* route = paths_.route(from, to)) {
    for (const PlatformLink* link : route->links) {
      if (link->shared) visit(link->number);
    }
  } else {
    for (const std::size_t link : links_between(from, to)) visit(link);
  }
}

void BusyLinks::occupy(HostId from, HostId to) {
  ++transfers_;
  for_each_link(from, to, [this](std::size_t link) {
    if (link >= users_.size()) users_.resize(link + 1);
    ++users_[link];
  });
}

void BusyLinks::release(HostId from, HostId to) {
  --transfers_;
  for_each_link(from, to, [this](std::size_t link) { --users_[link]; });
}

// Rarely needed, so kept out of the code that every message goes through.
[[gnu::noinline]] bool BusyLinks::look_up(HostId from, HostId to) const {
  bool busy = false;
  for_each_link(from, to,
                [&](std::size_t link) { busy |= link < users_.size() && users_[link] > 0; });
  return busy;
}

/// Numbered: up and down of each host, then of each zone, then each ordered pair of regions.
std::array<std::size_t, 4> BusyLinks::links_between(HostId from, HostId to) const {
  const Host& here = topology_.hosts[index_of(from)];
  const Host& there = topology_.hosts[index_of(to)];
  const std::size_t up = 2 * index_of(from);
  const std::size_t down = 2 * index_of(to) + 1;
  if (here.zone == there.zone) return {up, up, down, down};
  const std::size_t trunks = 2 * topology_.hosts.size();
  if (here.region == there.region) {
    return {up, trunks + 2 * here.zone, trunks + 2 * there.zone + 1, down};
  }
  const std::size_t pairs = trunks + 2 * topology_.zones.size();
  const std::size_t between = pairs + here.region * topology_.regions.size() + there.region;
  return {up, between, between, down};
}

}  // namespace faultline
