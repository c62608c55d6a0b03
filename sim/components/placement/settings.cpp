#include "sim/components/placement/settings.hpp"

#include <algorithm>
#include <array>
#include <map>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/components/placement/bounded_ring.hpp"
#include "sim/components/placement/directory.hpp"
#include "sim/components/placement/hash_modulo.hpp"
#include "sim/components/placement/jump.hpp"
#include "sim/components/placement/maglev.hpp"
#include "sim/components/placement/nested.hpp"
#include "sim/components/placement/range_map.hpp"
#include "sim/components/placement/rendezvous.hpp"
#include "sim/components/placement/round_robin.hpp"
#include "sim/core/text.hpp"

namespace faultline {
namespace {

constexpr std::array names = {
    PartitionerName{PartitionerKind::modulo, "modulo", "modulo hashing: hash mod N"},
    PartitionerName{PartitionerKind::consistent, "consistent",
                    "consistent hashing: a ring with virtual nodes (Karger 1997)"},
    PartitionerName{PartitionerKind::bounded, "bounded",
                    "consistent hashing with bounded loads (Mirrokni 2018)"},
    PartitionerName{PartitionerKind::rendezvous, "rendezvous",
                    "rendezvous hashing: highest random weight (Thaler and Ravishankar 1998)"},
    PartitionerName{PartitionerKind::jump, "jump",
                    "jump consistent hash, which needs no table (Lamping and Veach 2014)"},
    PartitionerName{
        PartitionerKind::maglev, "maglev",
        "Maglev hashing: a lookup table that the shards fill in rotation (Eisenbud 2016)"},
    PartitionerName{PartitionerKind::directory, "directory",
                    "a table of hash slots, as in Redis Cluster"},
    PartitionerName{PartitionerKind::range, "range",
                    "key ranges that are split and merged, as in Bigtable"},
    PartitionerName{PartitionerKind::geographic, "geographic",
                    "a key range per region, and a hash ring within each"},
    PartitionerName{PartitionerKind::composite, "composite",
                    "a hash of the key prefix picks a group, with key ranges within it"},
    PartitionerName{PartitionerKind::round_robin, "round_robin",
                    "key mod N: consecutive keys go to consecutive shards (DeWitt and Gray 1992)"}};

/// Buckets where they stand, without those that have not come yet.
std::vector<std::vector<Bucket>> at_home(const std::vector<std::uint32_t>& homes,
                                         std::uint32_t buckets, std::uint32_t groups) {
  std::vector<std::vector<Bucket>> members(groups);
  for (Bucket bucket = 0; bucket < buckets; ++bucket) members[homes[bucket]].push_back(bucket);
  return members;
}

/// Buckets dealt out in turn to groups.
std::vector<std::vector<Bucket>> dealt(std::uint32_t buckets, std::uint32_t groups) {
  if (groups == 0 || groups > buckets) {
    throw BadValue(
        fmt::format("{} shards cannot form {} groups (use 1 to {})", buckets, groups, buckets));
  }
  std::vector<std::vector<Bucket>> members(groups);
  for (Bucket bucket = 0; bucket < buckets; ++bucket) members[bucket % groups].push_back(bucket);
  return members;
}

std::unique_ptr<Partitioner> geographic(const PartitionerSettings& settings, std::uint32_t buckets,
                                        std::uint64_t keys) {
  std::vector<std::unique_ptr<Partitioner>> groups;
  for (auto& members : settings.homes.empty() ? dealt(buckets, settings.groups)
                                              : at_home(settings.homes, buckets, settings.groups)) {
    groups.push_back(std::make_unique<ConsistentRing>(std::move(members), settings.virtual_nodes,
                                                      settings.ring_salt));
  }
  auto regions = std::make_unique<RangeMap>(first_buckets(settings.groups), keys, 1);
  return std::make_unique<Nested>(std::move(regions), std::move(groups), 0, settings.homes, keys);
}

std::unique_ptr<Partitioner> by_hand(std::string_view key_ranges, std::uint32_t buckets) {
  auto map = std::make_unique<RangeMap>(ranges_from(key_ranges, buckets));
  const auto given = map->buckets();
  for (Bucket bucket = 0; bucket < buckets; ++bucket) {
    if (std::binary_search(given.begin(), given.end(), bucket)) continue;
    throw BadValue(fmt::format("shard {} has no keys (give each of the shards 0 to {} a range)",
                               bucket, buckets - 1));
  }
  return map;
}

/// With few partitions for each bucket, these would be less even than on a ring without a bound.
std::unique_ptr<Partitioner> bounded(const PartitionerSettings& settings, std::uint32_t buckets,
                                     std::uint64_t keys) {
  const std::uint32_t partitions = settings.partitions.value_or(std::max(4096U, 256 * buckets));
  return std::make_unique<BoundedRing>(first_buckets(buckets), settings.virtual_nodes,
                                       settings.bound, partitions, keys);
}

std::unique_ptr<Partitioner> composite(const PartitionerSettings& settings, std::uint32_t buckets) {
  if (settings.span == 0) throw BadValue("a prefix needs keys (use a span of 1 or more)");
  std::vector<std::unique_ptr<Partitioner>> groups;
  for (auto& members : dealt(buckets, settings.groups)) {
    if (members.size() > settings.span) {
      throw BadValue(
          fmt::format("the {} keys of a prefix cannot be split among the {} shards of a group (use "
                      "a larger span, or more groups)",
                      settings.span, members.size()));
    }
    groups.push_back(std::make_unique<RangeMap>(std::move(members), settings.span, 1));
  }
  auto prefixes = std::make_unique<HashModulo>(first_buckets(settings.groups));
  return std::make_unique<Nested>(std::move(prefixes), std::move(groups), settings.span);
}

}  // namespace

std::span<const PartitionerName> partitioner_names() { return names; }

std::string_view name_of(PartitionerKind kind) {
  return names.at(static_cast<std::size_t>(kind)).name;
}

std::optional<PartitionerKind> partitioner_named(std::string_view name) {
  const auto found = std::find_if(names.begin(), names.end(),
                                  [&](const PartitionerName& one) { return one.name == name; });
  if (found == names.end()) return std::nullopt;
  return found->kind;
}

const ParameterTable<PartitionerSettings>& partitioner_parameters() {
  static const ParameterTable<PartitionerSettings> table = [] {
    std::vector<ChoiceOf<PartitionerKind>> kinds;
    for (const PartitionerName& one : names) {
      kinds.push_back({std::string(one.name), one.kind, std::string(one.sentence)});
    }
    return ParameterTable<PartitionerSettings>{
        choice("partitioner", &PartitionerSettings::kind, "how keys are assigned to shards",
               std::move(kinds))
            .as(ParameterInfo::Role::partitioner),
        integer("virtual_nodes", &PartitionerSettings::virtual_nodes,
                "consistent, bounded, geographic: virtual nodes per shard on the ring (Cassandra: "
                "num_tokens)")
            .between(1, 10'000),
        number("bound", &PartitionerSettings::bound, Unit::none,
               "bounded: maximum keys on a shard, as a multiple of the mean")
            .above(1.0),
        integer("partitions", &PartitionerSettings::partitions,
                "bounded: number of partitions, each placed as a whole; a tighter bound needs "
                "more; by default 256 per shard and at least 4096")
            .between(1, 10'000'000),
        integer("table_size", &PartitionerSettings::table_size,
                "maglev: entries in the lookup table, a prime number")
            .between(2, 10'000'000),
        integer("slots", &PartitionerSettings::slots, "directory: number of hash slots")
            .between(1, 10'000'000),
        integer("ranges", &PartitionerSettings::ranges, "range: initial ranges per shard")
            .as(ParameterInfo::Role::ranges)
            .between(1, 10'000),
        text("key_ranges", &PartitionerSettings::key_ranges,
             "range: initial key ranges and their shards, as in \"0-499:0,500-999:1\"; the last "
             "range also takes all higher keys; equal ranges by default")
            .as(ParameterInfo::Role::key_ranges),
        integer("groups", &PartitionerSettings::groups,
                "geographic: number of regions, each with an equal key range (if the shards span "
                "several regions, their number); composite: number of prefix groups")
            .between(1, 10'000),
        integer("span", &PartitionerSettings::span, "composite: number of keys that share a prefix")
            .at_least(1.0)};
  }();
  return table;
}

std::vector<UnfitParameter> unused_parameters(const PartitionerSettings& settings) {
  using Kind = PartitionerKind;
  static const std::map<std::string_view, std::vector<Kind>> users{
      {"virtual_nodes", {Kind::consistent, Kind::bounded, Kind::geographic}},
      {"bound", {Kind::bounded}},
      {"partitions", {Kind::bounded}},
      {"table_size", {Kind::maglev}},
      {"slots", {Kind::directory}},
      {"ranges", {Kind::range}},
      {"key_ranges", {Kind::range}},
      {"groups", {Kind::geographic, Kind::composite}},
      {"span", {Kind::composite}}};
  const ParameterList& list = partitioner_parameters();
  std::vector<UnfitParameter> unused;
  for (const ParameterInfo& info : list.info()) {
    const auto found = users.find(info.name);
    if (found == users.end() || list.read(&settings, info.name) == info.default_value) continue;
    const std::vector<Kind>& kinds = found->second;
    if (std::find(kinds.begin(), kinds.end(), settings.kind) != kinds.end()) continue;
    std::vector<std::string_view> called;
    for (const Kind kind : kinds) called.push_back(name_of(kind));
    unused.push_back(
        {info.name, fmt::format("has no effect with the {} partitioner (remove it, or use {})",
                                name_of(settings.kind), fmt::join(called, ", "))});
  }
  const bool by_hand = settings.kind == Kind::range && !settings.key_ranges.empty();
  if (by_hand && settings.ranges != PartitionerSettings{}.ranges) {
    unused.push_back({"ranges", "key_ranges already defines the ranges (remove one of the two)"});
  }
  return unused;
}

std::optional<UnfitParameter> too_large(const PartitionerSettings& settings,
                                        std::uint64_t buckets) {
  constexpr std::uint64_t most_entries = 10'000'000;
  std::uint64_t each = 0;
  bool ranges = false;
  switch (settings.kind) {
    case PartitionerKind::consistent:
    case PartitionerKind::bounded:
    case PartitionerKind::geographic:
      each = settings.virtual_nodes;
      break;
    case PartitionerKind::range:
      each = settings.ranges;
      ranges = true;
      break;
    default:  // one size for all buckets together, which its parameter bounds; or no table
      return std::nullopt;
  }
  if (each * buckets <= most_entries) return std::nullopt;
  return UnfitParameter{
      ranges ? "ranges" : "virtual_nodes",
      fmt::format("{} {} for each of {} shards are too many (use at most {} in total)", each,
                  ranges ? "ranges" : "points", buckets, most_entries)};
}

std::string_view decisive_parameter(const PartitionerSettings& settings) {
  switch (settings.kind) {
    case PartitionerKind::consistent:
      return "virtual_nodes";
    case PartitionerKind::bounded:
      return "partitions";
    case PartitionerKind::maglev:
      return "table_size";
    case PartitionerKind::directory:
      return "slots";
    case PartitionerKind::range:
      return settings.key_ranges.empty() ? "ranges" : "key_ranges";
    case PartitionerKind::geographic:
    case PartitionerKind::composite:
      return "groups";
    case PartitionerKind::modulo:
    case PartitionerKind::rendezvous:
    case PartitionerKind::jump:
    case PartitionerKind::round_robin:
      break;
  }
  return "partitioner";
}

std::unique_ptr<Partitioner> make_partitioner(const PartitionerSettings& settings,
                                              std::uint32_t buckets, std::uint64_t keys) {
  if (buckets > keys) {
    throw BadValue(
        fmt::format("{} keys cannot be spread over {} shards (use at most as many shards as keys)",
                    keys, buckets));
  }
  switch (settings.kind) {
    case PartitionerKind::modulo:
      return std::make_unique<HashModulo>(first_buckets(buckets));
    case PartitionerKind::consistent:
      return std::make_unique<ConsistentRing>(first_buckets(buckets), settings.virtual_nodes,
                                              settings.ring_salt);
    case PartitionerKind::bounded:
      return bounded(settings, buckets, keys);
    case PartitionerKind::rendezvous:
      return std::make_unique<Rendezvous>(first_buckets(buckets));
    case PartitionerKind::jump:
      return std::make_unique<Jump>(first_buckets(buckets));
    case PartitionerKind::maglev:
      return std::make_unique<Maglev>(first_buckets(buckets), settings.table_size);
    case PartitionerKind::directory:
      return std::make_unique<Directory>(first_buckets(buckets), settings.slots);
    case PartitionerKind::range:
      if (!settings.key_ranges.empty()) return by_hand(settings.key_ranges, buckets);
      return std::make_unique<RangeMap>(first_buckets(buckets), keys, settings.ranges);
    case PartitionerKind::geographic:
      return geographic(settings, buckets, keys);
    case PartitionerKind::round_robin:
      return std::make_unique<RoundRobin>(first_buckets(buckets));
    case PartitionerKind::composite:
      break;
  }
  return composite(settings, buckets);
}

}  // namespace faultline
