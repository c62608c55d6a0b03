// The parameters of search_index. See parameters.cpp for meanings and ranges.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>

#include "sim/core/distribution.hpp"
#include "sim/model/durable.hpp"

namespace faultline::search_index {

enum class SearchType : std::uint8_t { text, exact, hnsw };
enum class Quantization : std::uint8_t { none, int8, binary };

struct Parameters {
  std::optional<std::uint32_t> shards;
  std::optional<std::uint32_t> replicas;
  std::uint64_t documents = 10'000'000;
  double document_size = 1000;
  Duration refresh_interval = std::chrono::seconds(1);
  std::uint32_t merge_factor = 10;
  Durability durability = Durability::fsync;

  Distribution work = Distribution::constant(100e-6);
  Distribution index_work = Distribution::constant(100e-6);
  Distribution search_work = Distribution::lognormal(1e-3, 0.5);
  std::optional<double> cpu_fraction;  ///< The calling application applies it.
  std::uint32_t search_queue = 1000;

  SearchType search = SearchType::text;
  std::uint32_t dimensions = 768;
  Quantization quantization = Quantization::none;
  std::uint32_t num_candidates = 100;
  double vector_memory = 32e9;

  Duration heartbeat = std::chrono::seconds(1);
  Duration failure_timeout = std::chrono::seconds(30);
};

}  // namespace faultline::search_index
