// The parameters of time_series. See parameters.cpp for meanings and ranges.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>

#include "sim/core/distribution.hpp"

namespace faultline::time_series {

struct Parameters {
  std::optional<std::uint32_t> shards;
  std::uint64_t series = 100'000;
  Duration scrape_interval = std::chrono::seconds(15);
  double wire_size = 50;
  double churn = 0;
  std::optional<Duration> churn_from;
  double series_memory = 4000;
  double memory = 16e9;

  Duration block_duration = std::chrono::hours(2);
  Duration retention = std::chrono::hours(15 * 24);
  Duration downsample_to{0};
  Duration downsample_after = std::chrono::hours(40);

  Distribution timestamp_jitter = Distribution::mixture(
      {{0.96, Distribution::constant(0)}, {0.04, Distribution::constant(10)}});
  double unchanged_values = 0.5;
  double value_bits = 18.28;

  Distribution sample_delay = Distribution::constant(0);
  Duration out_of_order_window{0};

  Distribution query_series = Distribution::constant(100);
  Distribution query_range = Distribution::constant(3600);

  Distribution work = Distribution::constant(100e-6);
  Duration ingest_work = std::chrono::microseconds(4);
  Duration read_work = std::chrono::nanoseconds(100);
};

}  // namespace faultline::time_series
