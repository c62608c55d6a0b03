// The monitor of a broker: all records that were published to it, and what their publishers were
// told. Each model of a broker derives its own, which can look at the disks of its nodes.
#pragma once

#include <limits>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "models/messaging/records/record.hpp"
#include "sim/core/flat_map.hpp"
#include "sim/core/spill_vector.hpp"
#include "sim/model/context.hpp"
#include "sim/model/monitor.hpp"

namespace faultline::messaging {

class GroupMonitor;

/// What a group has still to process of one partition or queue.
struct PartitionLag {
  std::string name;  ///< as among the broker's parts: "orders-3"
  std::uint64_t records = 0;
  Time oldest = never;                   ///< when the first of them was published
  std::optional<std::uint32_t> owner{};  ///< the number of the group's node that reads it
  std::optional<std::uint64_t> committed_offset{};
};

class BrokerMonitor : public Monitor {
 public:
  /// Tables by record grow by this many entries, not once for each record.
  static constexpr std::size_t growth = 4096;

  explicit BrokerMonitor(const Service& service);
  /// Precondition: `broker` is one, and the run has nodes.
  static BrokerMonitor& of(const Upstream& broker) {
    return static_cast<BrokerMonitor&>(*broker.monitor);
  }

  const std::vector<std::string>& topics() const { return topics_; }
  Record record(RecordId id) const { return records_[id]; }
  RecordId size() const { return static_cast<RecordId>(records_.size()); }
  /// The services that consume from it, known before any node starts.
  const std::vector<GroupMonitor*>& groups() const { return groups_; }
  void add_group(GroupMonitor& group) { groups_.push_back(&group); }

  /// A new record, published now. `origin`: see Record; now by default.
  RecordId create(Record record, std::optional<Time> origin = std::nullopt);
  /// The record says the same as an earlier one: its publisher has processed its input again.
  void repeats(RecordId id, RecordId first) { originals_.emplace(id, first); }
  /// The first record that says the same. Its number is the id that consumers deduplicate by.
  RecordId original(RecordId id) const {
    const auto found = originals_.empty() ? originals_.end() : originals_.find(id);
    return found == originals_.end() ? id : found->second;
  }
  /// The request that caused the record, or else a number that stands for the record itself.
  OperationId operation_of(RecordId id) const {
    const OperationId cause = record(id).operation;
    return cause != no_operation ? cause : record_operations | original(id);
  }
  /// The application is told the outcome. An acknowledgement is final.
  void tell(std::span<const RecordId> records, Outcome outcome);
  /// The broker has deleted it on purpose: by retention, by compaction, or after its delivery.
  void removed(RecordId id) {
    if (removed_.size() <= id) removed_.resize(size() + growth);
    removed_[id] = true;
  }
  /// A later record replaces it, so no group has to process it.
  void superseded(RecordId id);
  bool is_superseded(RecordId id) const { return id < superseded_.size() && superseded_[id]; }
  /// Whether a running producer still tries to send it.
  bool is_in_flight(const Record& record) const {
    return record.in_producer && producer_runs_[record.producer];
  }

  /// Whether an application took a record for published while only its producer had it.
  bool has_unawaited_records() const { return has_unawaited_records_; }

  // What the model of the broker knows.

  /// What the settings of the broker and its producers allow to happen when a node fails.
  virtual Semantics claims() const = 0;
  /// The records that it has, or will have again when its nodes are back. Any may come twice.
  virtual void for_each_stored(const RecordVisitor& visit) const = 0;
  /// Visits the stored records that it would still deliver to the group.
  virtual void for_each_pending(const GroupMonitor& group, const RecordVisitor& visit) const = 0;
  /// Returns the lag of the group's first `max_count` partitions. It is called at every sample, so
  /// it must not go through the records.
  virtual std::vector<PartitionLag> lag(const GroupMonitor& group, std::size_t max_count) const = 0;
  /// The records and the oldest of them in all its partitions.
  virtual PartitionLag total_lag(const GroupMonitor& group) const = 0;
  /// The gauges of the group that only this kind of broker has.
  virtual Gauges gauges_of(const GroupMonitor& /*group*/) const { return {}; }

  /// How the real system's dead letters may differ, as a sentence; or nothing.
  virtual std::string_view dead_letter_caveat() const { return {}; }

  /// Reports lost records, records that were too large, and publishers that had to wait.
  MonitorReport finish() override;

 protected:
  bool has_long_waits() const { return long_waits_ > 0; }
  /// Why a publisher may have waited so long, as the end of a sentence; or nothing.
  virtual std::string cause_of_wait(Duration /*longest*/) const { return {}; }
  /// A sentence, with a leading blank, on why acknowledged records were lost.
  virtual std::string cause_of_loss() const { return {}; }

 private:
  friend class Producer;
  static constexpr std::size_t max_records_in_memory = std::size_t{1} << 20U;

  void note_wait(const Record& record);
  void report_waits(MonitorReport& report, std::uint64_t unanswered) const;

  std::uint64_t long_waits_ = 0;  ///< records that waited a second or more for their outcome
  std::uint64_t given_up_ = 0;    ///< This many of those were not acknowledged.
  Duration longest_wait_{0};
  Bytes largest_refused_ = 0;  ///< This record was refused for its size.
  std::vector<std::string> topics_;
  std::vector<Record> recent_records_;
  SpillVector<Record> records_{recent_records_, max_records_in_memory,
                               std::numeric_limits<RecordId>::max(),
                               "more than 4,294,967,295 records"};
  std::vector<bool> removed_;
  FlatMap<RecordId, RecordId> originals_;
  std::vector<bool> superseded_;
  std::vector<bool> producer_runs_;
  bool has_unawaited_records_ = false;
  std::vector<GroupMonitor*> groups_;
};

}  // namespace faultline::messaging
