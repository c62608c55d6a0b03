#include "models/stores/search_index/costs.hpp"

#include <algorithm>
#include <cmath>

namespace faultline::search_index {
namespace {

constexpr double scan_bandwidth = 10e9;   // bytes of vectors that a core compares in a second
constexpr double hop_seconds = 100e-9;    // the cache miss of following a link
constexpr double merge_bandwidth = 50e6;  // bytes that a core merges in a second
constexpr double graph_size = 4 * 16;     // m = 16 links per vector
constexpr double ef_construction = 100;
constexpr double read_ahead = 128 * 1024;  // bytes that a page fault reads

double searched_vector_size(const Parameters& parameters) {
  const double dimensions = parameters.dimensions;
  if (parameters.quantization == Quantization::int8) return dimensions;
  if (parameters.quantization == Quantization::binary) return std::ceil(dimensions / 8);
  return 4 * dimensions;
}

double seconds_per_comparison(const Parameters& parameters) {
  const double hop = parameters.search == SearchType::hnsw ? hop_seconds : 0;
  return searched_vector_size(parameters) / scan_bandwidth + hop;
}

double seconds_per_insertion(const Parameters& parameters, std::uint64_t vectors) {
  if (parameters.search != SearchType::hnsw) return 0;
  return hnsw_comparisons(static_cast<double>(vectors), ef_construction) *
         seconds_per_comparison(parameters);
}

}  // namespace

double vector_memory_size(const Parameters& parameters) {
  if (parameters.search == SearchType::text) return 0;
  return searched_vector_size(parameters) +
         (parameters.search == SearchType::hnsw ? graph_size : 0);
}

Bytes stored_size(const Parameters& parameters, double size) {
  const bool quantized = parameters.quantization != Quantization::none;
  const double floats = quantized ? 4.0 * parameters.dimensions : 0;
  return static_cast<Bytes>(size + vector_memory_size(parameters) + floats);
}

double hnsw_comparisons(double vectors, double candidates) {
  return std::min(vectors, candidates * std::log2(vectors + 1));
}

Cost search_cost(const Parameters& parameters, const ShardCopy& copy, std::uint32_t hits,
                 double uncached, RandomStream& random) {
  const auto documents = static_cast<double>(copy.searchable().documents);
  Cost cost;
  cost.cpu = work_per_segment * static_cast<std::int64_t>(copy.segments()) + work_per_hit * hits;
  if (parameters.search == SearchType::text) {
    cost.cpu +=
        from_seconds(seconds(parameters.search_work.sample_duration(random)) * documents / 1e6);
    return cost;
  }
  double comparisons = documents;
  double read_size = searched_vector_size(parameters);
  if (parameters.search == SearchType::hnsw) {
    const double candidates = std::max(parameters.num_candidates, hits);
    comparisons = 0;
    copy.for_each_segment([&](const Segment& segment) {
      comparisons += hnsw_comparisons(static_cast<double>(segment.documents), candidates);
    });
    read_size = std::max(read_size, read_ahead);
  }
  comparisons = std::round(comparisons);
  cost.comparisons = static_cast<std::uint64_t>(comparisons);
  cost.cpu += from_seconds(comparisons * seconds_per_comparison(parameters));
  const double all = documents * vector_memory_size(parameters);
  cost.disk = static_cast<Bytes>(uncached * std::min(comparisons * read_size, all));
  return cost;
}

Duration index_cost(const Parameters& parameters, const ShardCopy& copy, Bytes size,
                    RandomStream& random) {
  const double per_kb = seconds(parameters.index_work.sample_duration(random));
  return from_seconds(per_kb * static_cast<double>(size) / 1000 +
                      seconds_per_insertion(parameters, copy.buffer().documents));
}

Duration merge_cost(const Parameters& parameters, const Segment& merged) {
  return from_seconds(static_cast<double>(merged.size) / merge_bandwidth +
                      static_cast<double>(merged.documents) *
                          seconds_per_insertion(parameters, merged.documents));
}

}  // namespace faultline::search_index
