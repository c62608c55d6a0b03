// The storage of one node, by counts: a head with its write-ahead log, and immutable blocks.
#pragma once

#include <cstdint>
#include <deque>

#include "models/stores/time_series/parameters.hpp"
#include "sim/model/durable.hpp"

namespace faultline::time_series {

/// Mean bits of a timestamp whose delta of deltas is drawn from `jitter` and rounded (Pelkonen et
/// al., "Gorilla", 2015, section 4.1).
double timestamp_bits(const Distribution& jitter);
/// Bytes of a compressed sample.
double sample_size(const Parameters& parameters);

/// Samples, spread evenly over a span of time that may begin before the run.
struct Block {
  Time from{};
  Time to{};
  double samples = 0;
};

struct Durable : DurableState {
  /// Gives it the history of a node that has run for longer than the retention.
  void fill(const Parameters& parameters);

  bool formatted = false;  ///< false on a new disk
  std::deque<Block> blocks;
  Time head_from{};
  double head_samples = 0;  ///< all are in the write-ahead log
};

/// What a range query reads at one node.
struct Scan {
  double samples = 0;
  double points = 0;      ///< in time
  double disk_bytes = 0;  ///< This much is read from blocks.
};

/// The sizes that follow from a node's disk.
class Tsdb {
 public:
  Tsdb(const Parameters& parameters, const Durable& disk);

  double head_series(Time now) const;
  double memory(Time now) const { return head_series(now) * parameters_.series_memory; }
  /// Returns the size of the head and the blocks, without the write-ahead log.
  double disk_size(Time now) const;
  /// Bytes of a sample, averaged over its life: downsampling shrinks it.
  double lifetime_sample_size() const;
  /// `series`: the active series of this node that are selected.
  Scan scan(double series, Duration range, Time now) const;
  /// The oldest part of the head, as the next block.
  Block next_block(Time now) const;
  double bytes_per_sample() const { return sample_size_; }

 private:
  /// Series that were replaced at this node between `from` and `now`.
  double churned(Time from, Time now) const;
  /// Points that are left of a raw sample after downsampling.
  double thinning() const;

  const Parameters& parameters_;
  const Durable& disk_;
  double sample_size_;
  Duration raw_age_;  ///< Samples are raw up to this age.
};

}  // namespace faultline::time_series
