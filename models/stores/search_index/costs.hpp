// The cost model of searching and indexing. Its constants are assumptions of the right order of
// magnitude, not measurements; docs/reference/services/search-index.md lists them.
#pragma once

#include <chrono>
#include <cstdint>

#include "models/stores/search_index/parameters.hpp"
#include "models/stores/search_index/segments.hpp"

namespace faultline::search_index {

inline constexpr Duration work_per_segment = std::chrono::microseconds(10);
/// To collect a hit in a shard, and again to merge it at the coordinator.
inline constexpr Duration work_per_hit = std::chrono::microseconds(1);
inline constexpr Duration work_per_fetch = std::chrono::microseconds(20);

struct Cost {
  Duration cpu{0};
  Bytes disk = 0;
  std::uint64_t comparisons = 0;  ///< It counts compared vectors.
};

/// Bytes of a document's vector and graph links that searches need in memory; 0 for text.
double vector_memory_size(const Parameters& parameters);
/// Bytes on disk of a document of `size`, with its vector.
Bytes stored_size(const Parameters& parameters, double size);
/// Vectors that an HNSW search with `candidates` compares in a graph of `vectors`.
double hnsw_comparisons(double vectors, double candidates);

/// The cost of finding the best `hits` in `copy`, if the share `uncached` of vectors is on disk.
Cost search_cost(const Parameters& parameters, const ShardCopy& copy, std::uint32_t hits,
                 double uncached, RandomStream& random);
/// CPU time to add a document of `size` to the buffer of `copy`.
Duration index_cost(const Parameters& parameters, const ShardCopy& copy, Bytes size,
                    RandomStream& random);
/// CPU time to write `merged`, whose HNSW graph is built anew.
Duration merge_cost(const Parameters& parameters, const Segment& merged);

}  // namespace faultline::search_index
