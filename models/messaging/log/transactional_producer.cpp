#include "models/messaging/log/transactional_producer.hpp"

namespace faultline::commit_log {

TransactionalProducer::TransactionalProducer(Endpoint& endpoint, const Upstream& log, GroupId group,
                                             MemberId member)
    : LogProducer(endpoint, log), monitor_(LogMonitor::of(log)), announced_(endpoint) {
  kind_ = Batch::Kind::transactional;
  request_.group = group;
  request_.member = member;
  request_.producer = producer_id();
  request_.transaction = transaction_ = 1;
}

LogMonitor::OpenTransaction& TransactionalProducer::record_of_transaction() {
  LogMonitor::OpenTransaction& open = monitor_.transaction(producer_id());
  open.group = request_.group;
  return open;
}

void TransactionalProducer::send(RecordId id) {
  record_of_transaction().outputs.push_back(id);
  if (failed_) return complete({&id, 1}, Outcome::failed);
  const PartitionId partition = partition_of(id);
  if (outputs_.insert(partition).second) {
    hold(partition);
    unannounced_.push_back(partition);
  }
  append(id, partition);
  if (!announcing_ && !unannounced_.empty()) endpoint().tasks().spawn(add_partitions());
}

/// The outcome of a record is that of its transaction.
void TransactionalProducer::finish(std::span<const RecordId> records, Outcome outcome, Error) {
  failed_ |= outcome != Outcome::ok;
  complete(records, broker().record(records.front()).outcome);
}

Task<> TransactionalProducer::add_partitions() {
  announcing_ = true;
  while (!unannounced_.empty() && !failed_) {
    UpdateTransaction request = request_;
    request.outputs = std::exchange(unannounced_, {});
    const bool added = co_await update(request);
    failed_ |= !added;
    if (failed_) abandon();
    for (const PartitionId partition : request.outputs) release(partition);
  }
  announcing_ = false;
  announced_.notify();
}

Task<bool> TransactionalProducer::update(const UpdateTransaction& request) {
  for (;;) {
    const Ack ack =
        co_await client_.ask_coordinator(request, client_.parameters().producer.request_timeout);
    if (!Client::has_failed(ack.status)) co_return ack.accepted();
  }
}

Task<bool> TransactionalProducer::end(std::optional<Offsets> offsets) {
  failed_ |= !offsets;
  while (announcing_) co_await announced_.wait();
  if (failed_) abandon();
  co_await flush();
  UpdateTransaction request = request_;
  request.action = failed_ ? UpdateTransaction::Action::abort : UpdateTransaction::Action::commit;
  if (offsets) request.offsets = std::move(*offsets);
  const bool committed = co_await update(request);
  // Again after the coordinator, for what a zombie has added since the abort.
  monitor_.end_transaction(producer_id(), committed);
  request_.transaction = ++transaction_;
  outputs_.clear();
  unannounced_.clear();
  failed_ = false;
  co_return committed;
}

}  // namespace faultline::commit_log
