// Consistency levels: which replicas have to answer a read or a write. The named ones are those of
// Apache Cassandra.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "sim/core/parameters.hpp"

namespace faultline::quorum {

struct Level {
  enum class Kind : std::uint8_t {
    count,         ///< `replicas` of them, wherever they are
    local_one,     ///< one in the coordinator's region
    local_quorum,  ///< a majority of those in the coordinator's region
    each_quorum    ///< a majority of those in every region
  };
  Kind kind = Kind::count;
  /// The fewest replicas that can satisfy it, over all keys and coordinators.
  std::size_t replicas = 1;

  bool regional() const { return kind != Kind::count; }
  bool local() const { return kind == Kind::local_one || kind == Kind::local_quorum; }
};

/// One replica of a key.
struct ReplicaAnswer {
  std::uint32_t region = 0;
  bool counts = false;  ///< it has answered, or can be expected to
};

/// How many more of a key's `replicas` have to answer a coordinator in region `home`, at least.
std::size_t answers_missing(const Level& level, std::span<const ReplicaAnswer> replicas,
                            std::uint32_t home);

/// Whether every read at one level meets every write at the other, among `replicas`.
bool overlap(const Level& one, const Level& other, std::size_t replicas);

/// What read_quorum and write_quorum accept besides numbers.
std::vector<ParameterInfo::Choice> level_keywords();

/// Whether it is written as one of Cassandra's levels. "majority" is only a number.
bool is_named_level(const NodeCount& quorum);
Level::Kind kind_of(const NodeCount& quorum);
/// What a quorum amounts to if all `replicas` are in one region.
std::int64_t count_of(const NodeCount& quorum, std::int64_t replicas);

}  // namespace faultline::quorum
