#include "models/stores/time_series/tsdb.hpp"

#include <algorithm>

namespace faultline::time_series {
namespace {

/// Count, sum, minimum, maximum and counter, as in Thanos. A query reads one of them.
constexpr double aggregates = 5;

double series_per_shard(const Parameters& parameters) {
  return static_cast<double>(parameters.series) / parameters.shards.value_or(1);
}

/// Seconds that two spans have in common.
double overlap(Time from, Time to, Time other_from, Time other_to) {
  return std::max(0.0, seconds(std::min(to, other_to) - std::max(from, other_from)));
}

}  // namespace

double timestamp_bits(const Distribution& jitter) {
  const auto outside = [&](double low, double high) {
    return 1 - jitter.cdf(high + 0.5) + jitter.cdf(low - 0.5);
  };
  // 1, 9, 12, 16 or 36 bits: each range that a value is outside of adds the step to the next.
  return 1 + 8 * outside(0, 0) + 3 * outside(-63, 64) + 4 * outside(-255, 256) +
         20 * outside(-2047, 2048);
}

double sample_size(const Parameters& parameters) {
  const double value =
      parameters.unchanged_values + (1 - parameters.unchanged_values) * parameters.value_bits;
  return (timestamp_bits(parameters.timestamp_jitter) + value) / 8;
}

void Durable::fill(const Parameters& parameters) {
  const double rate = series_per_shard(parameters) / seconds(parameters.scrape_interval);
  head_from = Time{-parameters.block_duration};
  head_samples = rate * seconds(parameters.block_duration);
  const Time oldest{-parameters.retention};
  if (oldest < head_from) blocks.push_back({oldest, head_from, rate * seconds(head_from - oldest)});
}

Tsdb::Tsdb(const Parameters& parameters, const Durable& disk)
    : parameters_(parameters),
      disk_(disk),
      sample_size_(sample_size(parameters)),
      raw_age_(parameters.downsample_to > Duration::zero() ? parameters.downsample_after
                                                           : parameters.retention) {}

double Tsdb::churned(Time from, Time now) const {
  if (parameters_.churn_from) from = std::max(from, Time{*parameters_.churn_from});
  return parameters_.churn / parameters_.shards.value_or(1) * std::max(0.0, seconds(now - from));
}

double Tsdb::thinning() const {
  if (parameters_.downsample_to == Duration::zero()) return 1;
  return seconds(parameters_.scrape_interval) / seconds(parameters_.downsample_to);
}

double Tsdb::head_series(Time now) const {
  return series_per_shard(parameters_) + churned(disk_.head_from, now);
}

double Tsdb::disk_size(Time now) const {
  const auto size_of = [&](const Block& block) {
    if (block.to <= block.from) return 0.0;
    const double raw = overlap(block.from, block.to, now - raw_age_, now);
    const double old = overlap(block.from, block.to, now - parameters_.retention, now - raw_age_);
    return sample_size_ * block.samples * (raw + old * aggregates * thinning()) /
           seconds(block.to - block.from);
  };
  double size = size_of({disk_.head_from, now, disk_.head_samples});
  for (const Block& block : disk_.blocks) size += size_of(block);
  return size;
}

double Tsdb::lifetime_sample_size() const {
  const double raw = seconds(raw_age_) / seconds(parameters_.retention);
  return sample_size_ * (raw + (1 - raw) * aggregates * thinning());
}

Scan Tsdb::scan(double series, Duration range, Time now) const {
  const Time oldest = disk_.blocks.empty() ? disk_.head_from : disk_.blocks.front().from;
  const Time from = std::max(oldest, now - std::min(range, parameters_.retention));
  const auto points_until = [&](Time to) {
    const double raw = overlap(from, to, now - raw_age_, now);
    const double old = overlap(from, to, from, now - raw_age_);
    return (raw + old * thinning()) / seconds(parameters_.scrape_interval);
  };
  series = std::min(series, series_per_shard(parameters_));
  const double points = points_until(now);
  return {series * points, points, series * points_until(disk_.head_from) * sample_size_};
}

Block Tsdb::next_block(Time now) const {
  const double share = seconds(parameters_.block_duration) / seconds(now - disk_.head_from);
  return {disk_.head_from, disk_.head_from + parameters_.block_duration,
          share * disk_.head_samples};
}

}  // namespace faultline::time_series
