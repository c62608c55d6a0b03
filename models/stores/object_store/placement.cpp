#include "models/stores/object_store/placement.hpp"

#include <algorithm>
#include <numeric>

namespace faultline::object_store {

Placement::Placement(const Parameters& parameters, const std::vector<std::uint32_t>& zones,
                     RandomStream random)
    : one_per_zone_(parameters.failure_domain == FailureDomain::zone),
      zones_(zones),
      zone_sizes_(std::size_t{1} + *std::ranges::max_element(zones)),
      seed_(random.next()) {
  for (const std::uint32_t zone : zones_) ++zone_sizes_[zone];
  const std::size_t width = parameters.code.width();
  if (parameters.placement == PlacementRule::copysets) {
    const std::size_t others = std::max<std::size_t>(width - 1, 1);
    cut_copysets((parameters.scatter_width.value_or(1) + others - 1) / others, width, random);
    return;
  }
  const Usable any = [](NodeNumber) { return true; };
  sets_.resize(groups());
  for (Holders& set : sets_) {
    while (set.size() < width) set.push_back(pick(set, random.next(), any));
    random.shuffle(set);
  }
}

void Placement::cut_copysets(std::size_t permutations, std::size_t width, RandomStream& random) {
  std::vector<NodeNumber> permutation(zones_.size());
  std::iota(permutation.begin(), permutation.end(), NodeNumber{0});
  std::vector<NodeNumber> unused;
  sets_.resize(std::min(groups(), (permutations * zones_.size() + width - 1) / width));
  for (Holders& set : sets_) {
    while (set.size() < width) {
      const std::size_t max_in_zone = emptiest_zone(set);
      const auto next = std::ranges::find_if(
          unused, [&](NodeNumber node) { return fits(set, node, max_in_zone); });
      if (next == unused.end()) {
        random.shuffle(permutation);
        unused.insert(unused.end(), permutation.begin(), permutation.end());
      } else {
        set.push_back(*next);
        unused.erase(next);
      }
    }
  }
}

NodeNumber Placement::replacement(std::size_t group, const Holders& holders, std::size_t piece,
                                  const Usable& usable) const {
  const NodeNumber home = home_of(group)[piece];
  if (usable(home) && fits(holders, home, one_per_zone_ ? 0 : holders.size())) return home;
  return pick(holders, scatter(seed_ + group % sets_.size()) + piece, usable);
}

NodeNumber Placement::pick(const Holders& holders, std::uint64_t seed, const Usable& usable) const {
  constexpr std::size_t draws = 32;  // After these, all nodes are tried in order.
  const std::size_t limit = one_per_zone_ ? 0 : holders.size();
  for (std::size_t max_in_zone = emptiest_zone(holders); max_in_zone <= limit; ++max_in_zone) {
    for (std::size_t attempt = 0; attempt < draws + zones_.size(); ++attempt) {
      seed = attempt < draws ? scatter(seed) >> 1U : seed + 1;
      const auto node = static_cast<NodeNumber>(seed % zones_.size());
      if (usable(node) && fits(holders, node, max_in_zone)) return node;
    }
  }
  return no_node;
}

std::size_t Placement::pieces_in_zone(const Holders& holders, std::uint32_t zone) const {
  return static_cast<std::size_t>(std::ranges::count_if(
      holders, [&](NodeNumber node) { return node != no_node && zones_[node] == zone; }));
}

std::size_t Placement::emptiest_zone(const Holders& holders) const {
  std::size_t fewest = std::numeric_limits<std::size_t>::max();
  for (std::uint32_t zone = 0; zone < zone_sizes_.size(); ++zone) {
    const std::size_t pieces = pieces_in_zone(holders, zone);
    if (pieces < zone_sizes_[zone]) fewest = std::min(fewest, pieces);
  }
  return fewest;
}

bool Placement::fits(const Holders& holders, NodeNumber node, std::size_t max_in_zone) const {
  return !std::ranges::contains(holders, node) &&
         pieces_in_zone(holders, zones_[node]) <= max_in_zone;
}

}  // namespace faultline::object_store
