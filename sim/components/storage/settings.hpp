// How data lies on a node's disk. Every model that can stand on a storage engine has these
// parameters, under these names: `included(&Parameters::storage, storage_parameters())`.
#pragma once

#include <cstdint>
#include <optional>

#include "sim/components/eviction/policy.hpp"
#include "sim/core/parameters.hpp"

namespace faultline {

enum class StorageKind : std::uint8_t { btree, lsm };
enum class Compaction : std::uint8_t { levelled, tiered };
enum class DataModel : std::uint8_t { key_value, document, wide_column, relational, graph };

/// See storage_parameters() for meanings, ranges and defaults in words. Without an engine none of
/// them has a value; after fill_in() all have that matter to it.
struct StorageSettings {
  std::optional<StorageKind> engine;
  std::optional<std::uint64_t> rows;
  std::optional<double> absent;
  std::optional<std::uint64_t> row_size;
  std::optional<std::uint64_t> cache;
  std::optional<Eviction> eviction;
  std::optional<std::uint64_t> page;
  std::optional<DataModel> data_model;
  std::optional<std::uint64_t> relations;
  std::optional<std::uint64_t> columns;
  std::optional<std::uint64_t> columns_read;
  std::optional<Duration> row_work;
  // of an lsm
  std::optional<std::uint64_t> memtable;
  std::optional<Compaction> compaction;
  std::optional<std::uint64_t> size_ratio;
  std::optional<double> filter_bits;
  std::optional<std::uint32_t> filter_hashes;

  /// Gives what is not given its default. Precondition: there is an engine.
  void fill_in();
};
const ParameterTable<StorageSettings>& storage_parameters();

}  // namespace faultline
