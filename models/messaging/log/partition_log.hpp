// One replica's log of a partition: batches in segments, with what Kafka derives from them (leader
// epochs, producers' sequence numbers, open transactions).
#pragma once

#include <deque>
#include <map>
#include <vector>

#include "models/messaging/log/metadata.hpp"
#include "sim/core/flat_map.hpp"

namespace faultline::commit_log {

class LogMonitor;
using messaging::RecordId;
using ProducerId = std::uint32_t;

/// In a batch, the place of a record that compaction has removed.
inline constexpr RecordId compacted = ~RecordId{0};

struct Batch {
  enum class Kind : std::uint8_t { plain, idempotent, transactional, commit_marker, abort_marker };
  static constexpr Bytes header = 61;
  static constexpr Bytes record_overhead = 10;

  bool is_marker() const { return kind >= Kind::commit_marker; }

  std::vector<RecordId, PoolAllocator<RecordId>> records;
  Bytes bytes = header;
  ProducerId producer = 0;
  std::uint32_t transaction = 0;  ///< the producer's epoch, which rises with each transaction
  std::uint32_t sequence = 0;     ///< counts the producer's batches for the partition
  Kind kind = Kind::plain;
};

struct Entry {
  /// A marker takes one offset.
  Offset end() const { return base + std::max<std::size_t>(batch->records.size(), 1); }

  Shared<Batch> batch;
  Offset base = 0;
  Epoch leader_epoch = 0;
  bool aborted = false;
  std::uint64_t records_before = 0;  ///< in this replica's log
};

class PartitionLog {
 public:
  struct Producer {
    std::uint32_t transaction = 0;  ///< batches of earlier ones are fenced
    std::uint32_t next_sequence = 0;
    Offset end = 0;  ///< Its last batch ends here.
  };
  struct EpochEnd {
    Epoch epoch = no_epoch;
    Offset end = 0;
  };
  using Entries = std::deque<Entry>;

  PartitionLog(DurableState& disk, const Parameters& parameters)
      : disk_(disk), parameters_(parameters) {}

  Offset start() const { return start_; }
  Offset end() const { return end_; }
  Offset high_watermark() const { return high_watermark_; }
  /// The high watermark, or the start of the oldest open transaction if that is lower.
  Offset last_stable() const;
  Bytes bytes() const { return bytes_; }
  std::size_t segments() const { return segments_.size(); }
  const Entries& entries() const { return entries_; }
  /// The first entry that ends after `offset`.
  Entries::const_iterator find(Offset offset) const;
  /// How many records lie before `offset`, from any fixed point.
  std::uint64_t records_before(Offset offset) const;
  Epoch last_epoch() const { return epochs_.empty() ? no_epoch : epochs_.back().first; }
  /// The latest epoch in the log that is not after `epoch`, and where it ends.
  EpochEnd end_of(Epoch epoch) const;
  Producer producer(ProducerId id) const;

  /// Precondition: the entry does not begin before end().
  void append(Entry entry, Time now);
  void set_high_watermark(Offset offset) { high_watermark_ = std::min(offset, end_); }
  /// Drops all batches that end after `offset`, and returns the number of their records.
  std::uint64_t truncate(Offset offset);
  /// The leader has no records from end() to `offset` any more.
  void skip_to(Offset offset) { end_ = std::max(end_, offset); }
  void restart_at(Offset offset);
  void checkpoint() { checkpoint_ = high_watermark_; }
  /// After a restart: the high watermark is that of the last checkpoint.
  void recover();

  void apply_retention(Time now, LogMonitor& monitor);
  /// Whether half of the bytes in closed segments have not been compacted yet.
  bool needs_compaction() const;
  /// Keeps the last record of each key in the closed segments.
  void compact(LogMonitor& monitor);

 private:
  struct Segment {
    Offset base = 0;
    Bytes bytes = 0;
    Time modified{};
    bool compacted = false;
  };

  void cut(Offset offset);
  void track_producer(const Entry& entry);
  void rebuild_producers();
  /// The number of segments that are closed and hold only committed records.
  std::size_t closed_segments() const;

  DurableState& disk_;
  const Parameters& parameters_;
  Entries entries_;
  std::deque<Segment> segments_;
  std::vector<std::pair<Epoch, Offset>> epochs_;  ///< each with its first offset
  FlatMap<ProducerId, Producer> producers_;
  std::map<ProducerId, Offset> open_transactions_;  ///< with their first offset
  Offset start_ = 0;
  Offset end_ = 0;
  Offset high_watermark_ = 0;
  Offset checkpoint_ = 0;
  Bytes bytes_ = 0;
  std::uint64_t records_ = 0;
};

struct Disk : DurableState {
  std::map<PartitionId, PartitionLog> logs;
  bool clean_shutdown = false;
};

}  // namespace faultline::commit_log
