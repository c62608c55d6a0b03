// The parameters of object_store. See parameters.cpp for meanings and ranges.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "sim/core/distribution.hpp"
#include "sim/engine/topology.hpp"
#include "sim/model/front_door.hpp"

namespace faultline::object_store {

/// A chunk is stored as `data` + `parity` pieces, of which any `data` restore it. n replicas are
/// the code 1 + (n - 1).
struct Code {
  std::uint32_t data = 1;
  std::uint32_t parity = 2;

  std::uint32_t width() const { return data + parity; }
  Bytes piece_of(Bytes chunk) const { return (chunk + data - 1) / data; }
  /// A write must leave one piece to spare, unless that would rule out any failure.
  std::uint32_t write_quorum() const { return parity > 1 ? data + 1 : data; }
  /// "3 replicas", "the erasure code 6+3"
  std::string name() const;
};

enum class FailureDomain : std::uint8_t { host, zone };
enum class PlacementRule : std::uint8_t { random, copysets };

struct Parameters {
  std::optional<std::uint32_t> replicas;
  std::optional<std::string> erasure_code;
  FailureDomain failure_domain = FailureDomain::host;
  PlacementRule placement = PlacementRule::random;
  std::optional<std::uint32_t> scatter_width;

  Bytes chunk_size = 8'388'608;
  std::uint32_t parallel_chunks = 10;
  std::optional<Bandwidth> stream_bandwidth;
  double duplicate_fraction = 0;
  Distribution metadata_latency = Distribution::constant(1e-3);
  Distribution work = Distribution::constant(100e-6);
  FrontDoor front_door;

  std::optional<std::uint64_t> objects;
  std::optional<Distribution> object_size;
  std::optional<Duration> retention;

  Duration repair_delay = std::chrono::minutes(10);
  Bandwidth repair_bandwidth = 125e6;
  double annual_failure_rate = 0.02;
  Duration disk_repair_time = std::chrono::hours(24);

  // Derived.
  Code code;
  /// The durability that the vendor states, for a managed service whose nodes only represent it.
  std::optional<std::uint32_t> stated_nines;
  std::uint64_t workload_keys = 0;
  Distribution workload_size = Distribution::constant(0);

  std::uint64_t existing_objects() const { return objects.value_or(workload_keys); }
  const Distribution& existing_size() const { return object_size ? *object_size : workload_size; }
};

}  // namespace faultline::object_store
