// A partitioner as people choose one: by name, with the few numbers that it takes.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/components/placement/partitioner.hpp"
#include "sim/core/parameters.hpp"

namespace faultline {

struct Tenants;

enum class PartitionerKind : std::uint8_t {
  modulo,
  consistent,
  bounded,
  rendezvous,
  jump,
  maglev,
  directory,
  range,
  geographic,
  composite,
  round_robin
};

struct PartitionerName {
  PartitionerKind kind;
  std::string_view name;
  std::string_view sentence;
};

/// All of them, as scenarios and the command line name them.
std::span<const PartitionerName> partitioner_names();
std::string_view name_of(PartitionerKind kind);
/// Nothing if there is none of this name.
std::optional<PartitionerKind> partitioner_named(std::string_view name);

struct PartitionerSettings {
  PartitionerKind kind = PartitionerKind::consistent;
  std::uint32_t virtual_nodes = 64;  ///< points of a bucket: consistent, bounded, geographic
  double bound = 1.25;               ///< the most that a bucket has, over the mean: bounded
  /// That are placed as a whole: bounded. Nothing: enough for the buckets that there are at first.
  std::optional<std::uint32_t> partitions{};
  std::uint32_t table_size = 65537;  ///< a prime: maglev
  std::uint32_t slots = 16384;       ///< directory
  std::uint32_t ranges = 8;          ///< of a bucket at first: range
  std::string key_ranges{};          ///< in place of equal ones, as ranges_from() reads them: range
  std::uint32_t groups = 2;          ///< regions, groups of prefixes: geographic, composite
  std::uint64_t span = 100;          ///< keys that share a prefix: composite
  bool by_row = false;               ///< derived: the same row of every table is in the same bucket
  /// Of each bucket, its group; dealt out in turn if there are none. No parameter, but known to
  /// who knows where buckets stand: geographic.
  std::vector<std::uint32_t> homes{};
  /// The seed of a run decides it. It places the points of consistent and geographic.
  std::uint64_t ring_salt = 0;
  std::shared_ptr<const Tenants>
      tenants{};  ///< A shard map places whole tenants, if there are any.
};

/// The same for whoever has them among the parameters of a scenario.
const ParameterTable<PartitionerSettings>& partitioner_parameters();
/// The line of a ParameterTable<P> for how many keys there are to partition. The rules of
/// sharding fill it in, for any model that has it beside "partitioner".
template <class P>
Parameter<P> keys_parameter(std::uint64_t P::*member) {
  return integer("keys", member,
                 "number of keys, numbered from 0; the last range also takes all higher keys; by "
                 "default the number that the workloads use")
      .at_least(1.0);
}

/// The parameter that says how much there is to deal out: what to change when make_partitioner()
/// finds it too little or too much.
std::string_view decisive_parameter(const PartitionerSettings& settings);

/// A parameter that does not fit the chosen partitioner.
struct UnfitParameter {
  std::string name;
  std::string message;  ///< what is wrong (what would be right)
};
/// Those that somebody has changed, and that the partitioner takes no notice of.
std::vector<UnfitParameter> unused_parameters(const PartitionerSettings& settings);
/// The one that asks for a larger table than memory is good for; nothing if it is small enough. A
/// sound value for a few buckets can be too much for many: points and ranges are given for each.
std::optional<UnfitParameter> too_large(const PartitionerSettings& settings, std::uint64_t buckets);

/// A partitioner of keys 0 .. keys-1 over buckets 0 .. buckets-1. Throws BadValue if some number
/// cannot be, or if there are more buckets than keys.
std::unique_ptr<Partitioner> make_partitioner(const PartitionerSettings& settings,
                                              std::uint32_t buckets, std::uint64_t keys);

}  // namespace faultline
