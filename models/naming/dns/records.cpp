#include "models/naming/dns/records.hpp"

#include <algorithm>
#include <utility>

#include "sim/components/naming/name_server.hpp"
#include "sim/components/rpc/weights.hpp"

namespace faultline::dns {

std::vector<std::uint32_t> sites_of(const std::vector<Upstream>& behind) {
  std::vector<std::pair<std::size_t, std::uint32_t>> known;  // service and region
  std::vector<std::uint32_t> sites;
  for (std::size_t service = 0; service < behind.size(); ++service) {
    for (const std::uint32_t region : behind[service].regions) {
      const std::pair place{service, region};
      const auto site = std::find(known.begin(), known.end(), place);
      sites.push_back(static_cast<std::uint32_t>(site - known.begin()));
      if (site == known.end()) known.push_back(place);
    }
  }
  return sites;
}

Records::Records(const std::vector<Upstream>& behind, const Settings& settings)
    : settings_(settings), site_(sites_of(behind)), health_(site_.size()) {
  for (const Upstream& upstream : behind) {
    nodes_.insert(nodes_.end(), upstream.nodes.begin(), upstream.nodes.end());
  }
  const std::size_t sites = *std::max_element(site_.begin(), site_.end()) + std::size_t{1};
  weights_ = read_weights(settings.weights, sites);
}

bool Records::checked(std::size_t server, bool well) {
  return health_[server].checked(well, settings_.check);
}

Addresses Records::answer(std::uint64_t turn, const Distance& distance,
                          RandomStream& random) const {
  Sites sites = sites_alive();
  const bool all_dead = sites.empty();
  if (all_dead) {
    if (!settings_.fails_open) return {};
    for (std::uint32_t site = 0; site < weights_.size(); ++site) sites.push_back(site);
  }
  switch (settings_.rule) {
    case Rule::all:
      break;
    case Rule::weighted:
      sites = {draw(sites, random)};
      break;
    case Rule::nearest:
      sites = {nearest(sites, distance)};
      break;
    case Rule::failover:
      sites = {sites.front()};
      break;
  }
  std::vector<EndpointId, PoolAllocator<EndpointId>> named;
  for (std::size_t server = 0; server < nodes_.size(); ++server) {
    const bool there = std::find(sites.begin(), sites.end(), site_[server]) != sites.end();
    if (there && (all_dead || alive(server))) named.push_back(nodes_[server]);
  }
  return name_in_turn(named, turn);
}

/// Those where somebody is, in ascending order.
Records::Sites Records::sites_alive() const {
  Sites sites;
  for (std::size_t server = 0; server < nodes_.size(); ++server) {
    if (alive(server)) sites.push_back(site_[server]);
  }
  std::sort(sites.begin(), sites.end());
  sites.erase(std::unique(sites.begin(), sites.end()), sites.end());
  return sites;
}

/// By weight. If only sites without any are left, they are all alike.
std::uint32_t Records::draw(std::span<const std::uint32_t> sites, RandomStream& random) const {
  double all = 0;
  for (const std::uint32_t site : sites) all += weights_[site];
  const auto weight = [&](std::uint32_t site) { return all > 0 ? weights_[site] : 1.0; };
  double point = random.uniform() * (all > 0 ? all : static_cast<double>(sites.size()));
  for (const std::uint32_t site : sites) {
    point -= weight(site);
    if (point < 0) return site;
  }
  return sites.back();
}

std::uint32_t Records::nearest(std::span<const std::uint32_t> sites,
                               const Distance& distance) const {
  std::uint32_t best = sites.front();
  Duration least = Duration::max();
  for (std::size_t server = 0; server < nodes_.size(); ++server) {
    if (std::find(sites.begin(), sites.end(), site_[server]) == sites.end()) continue;
    const Duration far = distance(nodes_[server]);
    if (far < least) {
      least = far;
      best = site_[server];
    }
  }
  return best;
}

}  // namespace faultline::dns
