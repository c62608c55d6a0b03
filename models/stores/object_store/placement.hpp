// Placement: which nodes hold the pieces of a chunk.
//
// A chunk belongs to a placement group, as in Ceph, and a group has one node for each piece. The
// nodes of a group are spread as evenly as possible over the zones. With random placement each
// group draws its own nodes. With copysets (Cidon et al. 2013, section 3) all groups share the few
// sets that result from cutting up permutations of the nodes.
#pragma once

#include <cstdint>
#include <functional>
#include <limits>
#include <vector>

#include "models/stores/object_store/parameters.hpp"

namespace faultline::object_store {

using NodeNumber = std::uint32_t;
inline constexpr NodeNumber no_node = std::numeric_limits<NodeNumber>::max();
/// The node of each piece, data pieces first; no_node for a piece that is missing.
using Holders = std::vector<NodeNumber>;

class Placement {
 public:
  static constexpr std::size_t groups_per_node = 100;
  using Usable = std::function<bool(NodeNumber)>;

  /// `zones` has each node's zone. Precondition: there is a failure domain for each piece.
  Placement(const Parameters& parameters, const std::vector<std::uint32_t>& zones,
            RandomStream random);

  std::size_t groups() const { return groups_per_node * zones_.size(); }
  const Holders& home_of(std::size_t group) const { return sets_[group % sets_.size()]; }
  /// The node for the missing `piece` of `holders`: its home if that is usable, or else a
  /// substitute, which is the same for all groups of a copyset. no_node if there is none.
  NodeNumber replacement(std::size_t group, const Holders& holders, std::size_t piece,
                         const Usable& usable) const;

 private:
  void cut_copysets(std::size_t permutations, std::size_t width, RandomStream& random);
  NodeNumber pick(const Holders& holders, std::uint64_t seed, const Usable& usable) const;
  std::size_t pieces_in_zone(const Holders& holders, std::uint32_t zone) const;
  /// The fewest pieces in any zone that has a node without one.
  std::size_t emptiest_zone(const Holders& holders) const;
  /// Whether `node` has no piece, and its zone at most `max_in_zone`.
  bool fits(const Holders& holders, NodeNumber node, std::size_t max_in_zone) const;

  bool one_per_zone_;
  std::vector<std::uint32_t> zones_;
  std::vector<std::size_t> zone_sizes_;
  std::vector<Holders> sets_;
  std::uint64_t seed_;
};

}  // namespace faultline::object_store
