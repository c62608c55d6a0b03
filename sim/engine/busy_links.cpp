#include "sim/engine/busy_links.hpp"

#include <algorithm>

namespace faultline {

void BusyLinks::occupy(HostId from, HostId to) {
  ++transfers_;
  for (const std::size_t link : links_between(from, to)) {
    if (link >= users_.size()) users_.resize(link + 1);
    ++users_[link];
  }
}

void BusyLinks::release(HostId from, HostId to) {
  --transfers_;
  for (const std::size_t link : links_between(from, to)) --users_[link];
}

// Rarely needed, so kept out of the code that every message goes through.
[[gnu::noinline]] bool BusyLinks::look_up(HostId from, HostId to) const {
  return std::ranges::any_of(links_between(from, to), [this](std::size_t link) {
    return link < users_.size() && users_[link] > 0;
  });
}

/// Numbered: up and down of each host, then of each zone, then each ordered pair of regions.
std::array<std::size_t, 4> BusyLinks::links_between(HostId from, HostId to) const {
  if (topology_.platform_file) return {};  // as if there were one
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
