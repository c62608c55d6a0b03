#include "models/partitioning/sharded/shard_map.hpp"

#include <algorithm>
#include <cmath>

#include "models/partitioning/sharded/chunks.hpp"
#include "sim/core/text.hpp"
#include "sim/model/key_layout.hpp"

namespace faultline::sharded {

ShardMap::ShardMap(const PartitionerSettings& settings, std::uint32_t shards, std::uint64_t keys)
    : partitioner_(make_partitioner(settings, shards, keys)),
      tenants_(settings.tenants),
      keys_(keys),
      ordered_(settings.kind == PartitionerKind::range ||
               settings.kind == PartitionerKind::composite),
      by_row_(ordered_ || settings.kind == PartitionerKind::geographic),
      table_bits_(settings.by_row && keys <= keys_per_table ? 0xFFF * keys_per_table : 0) {}

ShardMap::ShardMap(const ShardMap& other)
    : KeyMap(other),
      partitioner_(other.partitioner_->clone()),
      tenants_(other.tenants_),
      isolated_(other.isolated_),
      keys_(other.keys_),
      ordered_(other.ordered_),
      by_row_(other.by_row_),
      table_bits_(other.table_bits_) {}

std::vector<Bucket> ShardMap::members() const {
  std::vector<Bucket> all(partitioner_->buckets().begin(), partitioner_->buckets().end());
  for (const auto& [tenant, shard] : isolated_) all.push_back(shard);
  return all;
}

bool ShardMap::has(std::uint32_t shard) const {
  return std::ranges::binary_search(partitioner_->buckets(), shard) ||
         std::ranges::count(isolated_, shard, &std::pair<std::uint32_t, Bucket>::second) > 0;
}

bool ShardMap::can_do_without(const std::set<std::uint32_t>& shards) const {
  const std::unique_ptr<Partitioner> rest = partitioner_->clone();
  try {
    for (const std::uint32_t shard : shards) {
      if (has(shard)) rest->leave(shard);
    }
  } catch (const BadValue&) {
    return false;
  }
  return true;
}

std::shared_ptr<const ShardMap> ShardMap::joined_by(std::uint32_t shard) const {
  auto after = std::make_shared<ShardMap>(*this);
  after->partitioner_->join(shard);
  return after;
}

std::shared_ptr<const ShardMap> ShardMap::left_by(std::uint32_t shard) const {
  auto after = std::make_shared<ShardMap>(*this);
  after->partitioner_->leave(shard);
  return after;
}

std::shared_ptr<const ShardMap> ShardMap::isolating(std::uint32_t tenant,
                                                    std::uint32_t shard) const {
  auto after = std::make_shared<ShardMap>(*this);
  after->resized_ = true;
  after->isolated_.emplace_back(tenant, shard);
  return after;
}

std::shared_ptr<const ShardMap> ShardMap::resized(std::uint32_t before, std::uint32_t after) const {
  auto map = std::make_shared<ShardMap>(*this);
  map->resized_ = true;
  for (std::uint32_t shard = before; shard < after; ++shard) {
    if (!has(shard)) map->partitioner_->join(shard);
  }
  for (std::uint32_t shard = before; shard-- > after;) {
    if (has(shard) && map->can_do_without({shard})) map->partitioner_->leave(shard);
  }
  return map;
}

std::pair<std::shared_ptr<const ShardMap>, std::vector<WayShares>> ShardMap::resized_in_chunks(
    std::uint32_t before, std::uint32_t after, double chunk) const {
  ShardMap map(*this);
  for (std::uint32_t shard = before; shard < after; ++shard) {
    if (!has(shard)) map.partitioner_->admit(shard);
  }
  auto& parts = dynamic_cast<Shares&>(*map.partitioner_);
  std::map<std::uint32_t, double> held;
  std::set<std::uint32_t> leaving;
  for (const double share : parts.shares()) {
    const Bucket shard = map.partitioner_->buckets()[held.size()];
    held[shard] = share;
    if (shard >= after) leaving.insert(shard);
  }
  // The plan of a large store has fewer and larger chunks, and ends within 5 % of an even spread.
  const double min_chunk = 1.0 / 64 / static_cast<double>(held.size());
  std::vector<WayShares> rounds = balancer_rounds(held, leaving, std::max(chunk, min_chunk));
  WayShares sums;
  for (const WayShares& round : rounds) {
    for (const auto& [way, share] : round) sums[way] += share;
  }
  for (const auto& [way, share] : sums) parts.hand_over(way.source, way.target, share);
  return {map.resized(before, after), std::move(rounds)};
}

std::vector<ScanPart> ShardMap::parts_of(const Request& scan) const {
  if (keeps_together(scan.key)) return stretches(scan, [this](Key key) { return shard_of(key); });
  std::vector<ScanPart> parts;
  for (const Bucket shard : partitioner_->buckets()) {
    parts.push_back({shard, scan.key, scan.keys_to_scan()});
  }
  return parts;
}

std::optional<std::uint32_t> ShardMap::copy_for(const Request& request) const {
  if (request.kind == OperationKind::query || request.kind == OperationKind::transaction)
    return std::nullopt;
  if (request.kind != OperationKind::scan) return shard_of(request.key);
  const std::vector<ScanPart> parts = parts_of(request);
  if (parts.size() > 1) return std::nullopt;
  return parts.front().shard;
}

double share_moved(const ShardMap& before, const ShardMap& after, std::uint64_t keys) {
  const std::uint64_t looked_at = std::min<std::uint64_t>(keys, 100'000);
  std::uint64_t moved = 0;
  for (std::uint64_t i = 0; i < looked_at; ++i) {
    // By the golden ratio, which no span of keys keeps step with.
    constexpr double ratio = 0.6180339887498949;
    const double place = static_cast<double>(i) * ratio;
    const Key key = keys == looked_at
                        ? i
                        : static_cast<Key>((place - std::floor(place)) * static_cast<double>(keys));
    if (after.may_have_moved(key) && before.shard_of(key) != after.shard_of(key)) ++moved;
  }
  return static_cast<double>(moved) / static_cast<double>(looked_at);
}

}  // namespace faultline::sharded
