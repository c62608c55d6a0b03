// Reads partitions of a log from given offsets, as Kafka's consumer does after assign() and seek().
// It follows the partitions' leaders, and fetches one response ahead from each broker. Partitions
// are numbered through all topics of the log.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "models/messaging/records/group_monitor.hpp"

namespace faultline::commit_log {

/// Whether the service is of the model "log".
bool is_log(const Upstream& service);
/// Precondition: is_log(log). It may be called in settle().
std::vector<std::uint32_t> partitions_of(const Upstream& log, messaging::TopicId topic);

/// It runs tasks on the node, so it must live as long as the node does.
class PartitionReader {
 public:
  /// `read_committed`: stop before the oldest open transaction, and skip aborted ones.
  PartitionReader(Context& context, const Upstream& log, bool read_committed);
  ~PartitionReader();

  /// Reads the partition from `offset` on, and drops what it has buffered of it. If retention has
  /// deleted that offset, it reads from the oldest record. Not before the node's start().
  void assign(std::uint32_t partition, std::uint64_t offset);
  void revoke(std::uint32_t partition);
  /// The offset after all that fetch() has returned or skipped. Precondition: it is assigned.
  std::uint64_t position(std::uint32_t partition) const;

  /// The next records, in order within each partition; none if none came within `max_wait`. One
  /// call at a time.
  Task<std::vector<messaging::Delivery>> fetch(std::size_t max_records,
                                               Duration max_wait = std::chrono::milliseconds(500));
  /// Ends the wait of the current fetch(), or else of the next one.
  void wake();
  /// For each of `partitions`, the offset up to which it can be read now. Offsets have gaps, so
  /// compare it with position(). Waits until all their leaders have answered.
  Task<std::vector<std::uint64_t>> end_offsets(std::vector<std::uint32_t> partitions);

 private:
  class State;
  std::unique_ptr<State> state_;
};

/// Tells the log's monitor how far a group is that manages its offsets itself. It sends no message.
/// Lag counts from the position. Records from the lower of position and committed offset on count
/// as still to come, and so not as lost. Both start at 0.
class GroupOffsets {
 public:
  /// Precondition: the group is connected to a log.
  explicit GroupOffsets(const messaging::GroupMonitor& group) : group_(group) {}

  /// The offset after the last record that the group has processed.
  void set_position(std::uint32_t partition, std::uint64_t offset) const;
  /// Where it would start again after a crash.
  void set_committed(std::uint32_t partition, std::uint64_t offset) const;
  /// The number of the group's node that reads the partition.
  void set_owner(std::uint32_t partition, std::optional<std::uint32_t> node) const;

 private:
  const messaging::GroupMonitor& group_;
};

}  // namespace faultline::commit_log
