// The producer of a consumer that commits its output and its offsets in one transaction. It tells
// the coordinator of each partition before it first writes to it.
#pragma once

#include <set>

#include "models/messaging/log/monitor.hpp"
#include "models/messaging/log/producer.hpp"

namespace faultline::commit_log {

class TransactionalProducer final : public LogProducer {
 public:
  TransactionalProducer(Endpoint& endpoint, const Upstream& log, GroupId group, MemberId member);

  /// The partitions that the member reads. They change only between transactions.
  void set_inputs(std::vector<PartitionId> inputs) { request_.inputs = std::move(inputs); }
  /// The record's only effect is its output in this transaction.
  void covers(RecordId input) { record_of_transaction().inputs.push_back(input); }
  /// Whether the transaction can only be aborted.
  bool has_failed() const { return failed_; }
  /// Commits the transaction with these offsets, or aborts it if there are none, and begins the
  /// next. Returns whether it committed.
  Task<bool> end(std::optional<Offsets> offsets);

 private:
  void send(RecordId id) override;
  void finish(std::span<const RecordId> records, Outcome outcome, Error error) override;
  LogMonitor::OpenTransaction& record_of_transaction();
  Task<> add_partitions();
  /// Asks until the coordinator has answered.
  Task<bool> update(const UpdateTransaction& request);

  LogMonitor& monitor_;
  UpdateTransaction request_;
  std::set<PartitionId> outputs_;
  std::vector<PartitionId> unannounced_;
  messaging::Signal announced_;
  bool announcing_ = false;
  bool failed_ = false;
};

}  // namespace faultline::commit_log
