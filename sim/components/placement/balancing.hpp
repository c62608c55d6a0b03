// Which part of the keys to give to whom, so that no bucket has much more to do than others.
//
// What the fullest bucket has above the mean, and the emptiest below it, is due to move: the
// smaller of the two, so that neither becomes what the other was. The part that comes nearest to
// that goes; where parts can be cut, as much of one as is due. So does Slicer ("weighted move":
// Adya et al., "Slicer: auto-sharding for datacenter applications", OSDI 2016, section 4.4.1), and
// so split Bigtable, CockroachDB and others what is too hot for one server.
//
// Of a single key there is nothing to cut: a bucket that only has a celebrity keeps it, and is
// rid of all others.
//
// Loads are known from a sample, in which some of many equal buckets always look fuller than
// others. Whoever evens that out moves keys for ever, and makes uneven what was even.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <vector>

#include "sim/components/placement/partitioner.hpp"

namespace faultline {

/// How much is asked for, or stored, under a key, or in a sample under keys like it.
struct KeyWeight {
  std::uint64_t key;
  double weight;
};

/// To the bucket that has the part already: it is only cut there, and what is before the cut can go
/// next.
struct Handover {
  std::uint64_t part;
  Bucket to;
};

/// What is known of all buckets.
struct Weighing {
  std::vector<KeyWeight> weights;
  double draw = 0;            ///< of a sample: what one of its draws weighs; 0: all was counted
  std::set<Bucket> silent{};  ///< they neither give nor get, whatever they seem to have
};

/// The handover that evens out most; nothing if no bucket has more than `bound` (> 1) times the
/// mean, or if none would help. Of a sample the bound is at least what chance alone exceeds in one
/// weighing of a hundred. Precondition: map.parts().
std::optional<Handover> next_handover(const Partitioner& map, const Weighing& weighing,
                                      double bound);

}  // namespace faultline
