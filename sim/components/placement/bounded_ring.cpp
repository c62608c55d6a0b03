#include "sim/components/placement/bounded_ring.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/format.h>

#include "sim/core/text.hpp"

namespace faultline {
namespace {

/// So many, that there is always a bucket with room for one more, however they are placed. The
/// emptiest of n has at most (m - k)/n of m keys when a partition of k keys comes; so it must be
/// that k (n - 1) <= (c - 1) m, unless k = 1. What is enough for n is enough for fewer.
std::uint64_t fewest_partitions(double bound, std::uint64_t keys, std::uint64_t buckets) {
  if (buckets == 1) return 1;
  const auto all = static_cast<double>(keys);
  const double room = (bound - 1) * all / static_cast<double>(buckets - 1) + 1e-9;  // 0.1 is less
  const auto largest = static_cast<std::uint64_t>(std::clamp(room, 1.0, std::max(1.0, all)));
  return (keys + largest - 1) / largest;
}

}  // namespace

std::uint64_t load_limit(double bound, std::uint64_t things, std::uint64_t buckets) {
  const double exact = bound * static_cast<double>(things) / static_cast<double>(buckets);
  constexpr double rounding = 1e-12;  // 1.1 is a little more than 11/10: 1.1 * 50 must be 55
  constexpr double boundless = 0x1p63;
  return static_cast<std::uint64_t>(std::min(boundless, std::ceil(exact * (1 - rounding))));
}

BoundedRing::BoundedRing(std::vector<Bucket> buckets, std::uint32_t virtual_nodes, double bound,
                         std::uint32_t partitions, std::uint64_t keys)
    : Partitioner(buckets),
      ring_(std::move(buckets), virtual_nodes),
      bound_(bound),
      keys_(keys),
      partitions_(partitions) {
  if (!(bound > 1)) {
    throw BadValue(
        fmt::format("loads cannot be bounded at {} times the mean (use more than 1)", bound));
  }
  check_partitions();
  place_all();
}

/// Throws BadValue if they are too few for the buckets that there are now.
void BoundedRing::check_partitions() const {
  const std::uint64_t fewest = fewest_partitions(bound_, keys_, buckets().size());
  if (partitions_.size() >= fewest) return;
  throw BadValue(fmt::format(
      "{} partitions are too few to keep {} shards within {} times the mean (use {} or more)",
      partitions_.size(), buckets().size(), bound_, fewest));
}

std::uint64_t BoundedRing::keys_of(std::size_t partition) const {
  return keys_ / partitions_.size() + (partition < keys_ % partitions_.size());
}

void BoundedRing::place_all() {
  const std::uint64_t limit = load_limit(bound_, keys_, buckets().size());
  std::vector<std::uint64_t> loads(buckets().back() + std::size_t{1});
  for (std::size_t partition = 0; partition < partitions_.size(); ++partition) {
    const std::uint64_t keys = keys_of(partition);
    const Lookup found = ring_.find_accepted(
        placement_hash(partition), [&](Bucket bucket) { return loads[bucket] + keys <= limit; });
    loads[found.bucket] += keys;
    partitions_[partition] = found.bucket;
  }
}

void BoundedRing::joined(Bucket bucket) {
  check_partitions();
  ring_.join(bucket);
  place_all();
}

void BoundedRing::left(Bucket bucket) {
  ring_.leave(bucket);
  place_all();
}

}  // namespace faultline
