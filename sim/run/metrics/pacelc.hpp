// The PACELC class that a run was measured to have, as opposed to the one its parameters claim.
//
// Abadi, "Consistency tradeoffs in modern distributed database system design" (IEEE Computer 45(2),
// 2012): if there is a Partition, how does the system trade Availability against Consistency; Else,
// how does it trade Latency against Consistency?
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace faultline {

/// What is measured of a run, apart for the time in which a partition lasted and for the time
/// without one: that before the first fault, if there is any.
struct PacelcEvidence {
  /// The least share of a side's reads, and of its writes, that was served once a partition had
  /// reached its steady state. Nothing if no such request met a partition.
  std::optional<double> reads_served;
  std::optional<double> writes_served;
  bool linearizable = false;    ///< the history of the service, as judged
  bool lost_writes = false;     ///< acknowledged ones
  bool claims_latency = false;  ///< its settings allow stale reads without any fault
  bool sampled = false;         ///< only a sample of it was checked
  double stale_fraction_otherwise = 0;
  std::uint64_t inverted_reads_otherwise = 0;
  /// Median latency without partitions, in seconds, and the typical round trip to the nearest node
  /// of another region (0 with one region): who never waits for another region chose latency.
  double median_latency_otherwise = 0;
  double nearest_region_round_trip = 0;
  /// The same of writes to a service that is in several regions; nothing if there were none.
  std::optional<double> median_write_latency_otherwise;

  bool consistent_otherwise() const {
    return stale_fraction_otherwise == 0 && inverted_reads_otherwise == 0;
  }
};

struct PacelcClass {
  /// "A", "C", "-" (neither) or nothing: no partition happened, or none that made anybody choose,
  /// since it was over before clients gave up, or cut off nobody who asked.
  std::optional<std::string> partition;
  std::optional<std::string> partition_by_abadi;  ///< only if it differs
  /// "L", "C", "-" (neither), or nothing: no read was stale, though no write waited for another
  /// region. That may be luck, or all who count may be in one.
  std::optional<std::string> otherwise;
  std::vector<std::string> why;  ///< a sentence for each letter
};

/// In a partition a side counts as served if at least this share of its reads and of its writes is.
inline constexpr double served = 0.9;

/// What a store did in partitions, in one run or in several.
struct PartitionBehaviour {
  bool served_every_side = false;  ///< with reads and with writes
  bool consistent = false;         ///< linearizable, and no acknowledged write was lost
  /// It lost writes, or showed an anomaly that it does not show without a partition.
  bool weakened = false;

  /// 'A', 'C', '-' for neither, or '?' if the partitions forced no choice.
  char measured() const {
    return served_every_side ? (consistent ? '?' : 'A') : (consistent ? 'C' : '-');
  }
  /// Abadi also calls a store PA that refuses requests, if a partition weakens its consistency.
  char by_abadi() const { return measured() != '-' ? measured() : (weakened ? 'A' : 'C'); }
};

PacelcClass classify(const PacelcEvidence& evidence);

}  // namespace faultline
