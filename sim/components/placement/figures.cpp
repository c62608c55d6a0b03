#include "sim/components/placement/figures.hpp"

#include <algorithm>
#include <cmath>
#include <memory>

#include "sim/core/text.hpp"
#include "sim/core/to_size.hpp"

namespace faultline {
namespace {

/// The owners of all keys after one bucket has joined or left.
std::vector<Bucket> owners_after(const Partitioner& changed, std::vector<Bucket> owners) {
  for (std::size_t key = 0; key < owners.size(); ++key) {
    if (changed.may_have_moved(key)) owners[key] = changed.owner(key);
  }
  return owners;
}

double share(std::uint64_t part, std::uint64_t whole) {
  return static_cast<double>(part) / static_cast<double>(whole);
}

double moved(const std::vector<Bucket>& before, const std::vector<Bucket>& after) {
  std::uint64_t count = 0;
  for (std::size_t key = 0; key < before.size(); ++key) count += before[key] != after[key];
  return share(count, before.size());
}

double share_of(Bucket bucket, const std::vector<Bucket>& owners) {
  const auto count = std::count(owners.begin(), owners.end(), bucket);
  return share(static_cast<std::uint64_t>(count), owners.size());
}

void measure_balance(const std::vector<Bucket>& owners, const Partitioner& partitioner,
                     PlacementFigures& figures) {
  std::vector<std::uint64_t> counts(partitioner.buckets().back() + std::size_t{1});
  for (const Bucket owner : owners) ++counts[owner];
  const double mean = share(owners.size(), figures.buckets);
  double squares = 0;
  for (const Bucket bucket : partitioner.buckets()) {
    const double relative = static_cast<double>(counts[bucket]) / mean;
    figures.max_over_mean = std::max(figures.max_over_mean, relative);
    squares += (relative - 1) * (relative - 1);
  }
  figures.deviation = std::sqrt(squares / figures.buckets);
}

/// From the middle on, the first bucket that can leave has left; null if none can.
std::unique_ptr<Partitioner> without_one(const Partitioner& partitioner, Bucket& leaver) {
  const auto buckets = partitioner.buckets();
  for (std::size_t i = 0; i < buckets.size(); ++i) {
    leaver = buckets[(buckets.size() / 2 + i) % buckets.size()];
    auto fewer = partitioner.clone();
    try {
      fewer->leave(leaver);
      return fewer;
    } catch (const BadValue&) {
      // It is the last of its group.
    }
  }
  return nullptr;
}

}  // namespace

PlacementFigures figures_of(const Partitioner& partitioner, std::uint64_t keys) {
  PlacementFigures figures;
  figures.keys = keys;
  figures.buckets = static_cast<std::uint32_t>(partitioner.buckets().size());
  figures.bytes = partitioner.bytes();
  std::vector<Bucket> owners(to_size(keys));
  std::uint64_t steps = 0;
  for (std::size_t key = 0; key < owners.size(); ++key) {
    const Lookup found = partitioner.find(key);
    owners[key] = found.bucket;
    steps += found.steps;
  }
  measure_balance(owners, partitioner, figures);
  figures.steps = share(steps, keys);

  const Bucket newcomer = partitioner.buckets().back() + 1;
  const auto more = partitioner.clone();
  more->join(newcomer);
  const std::vector<Bucket> joined = owners_after(*more, owners);
  figures.moved_by_join = moved(owners, joined);
  figures.least_by_join = share_of(newcomer, joined);

  Bucket leaver = 0;
  if (const auto fewer = without_one(partitioner, leaver)) {
    figures.moved_by_leave = moved(owners, owners_after(*fewer, owners));
    figures.least_by_leave = share_of(leaver, owners);
  }
  return figures;
}

}  // namespace faultline
