#include "models/messaging/log/transactions.hpp"

#include "models/messaging/log/metrics.hpp"
#include "models/messaging/log/monitor.hpp"

namespace faultline::commit_log {

using Phase = Transaction::Phase;

bool Transactions::has_expired(const Transaction& transaction) const {
  return transaction.phase == Phase::open &&
         broker_.now() - transaction.began >
             broker_.replicated.groups[transaction.group].settings->transaction_timeout;
}

void Transactions::tick() {
  if (!quorum_.is_coordinator()) return;
  for (auto& [producer, transaction] : broker_.replicated.transactions) {
    if (transaction.phase == Phase::writing_markers && !writing_.contains(producer)) {
      broker_.node.spawn(write_markers(producer, transaction));
    }
    if (!busy_ && has_expired(transaction)) broker_.node.spawn(abort_expired());
  }
}

Task<> Transactions::abort_expired() {
  busy_ = true;
  const bool may_change = co_await quorum_.replicate_as_coordinator();
  busy_ = false;
  for (auto& [producer, transaction] : broker_.replicated.transactions) {
    if (may_change && has_expired(transaction)) decide(producer, transaction, false);
  }
}

Task<Ack> Transactions::on(const UpdateTransaction& update) {
  using Action = UpdateTransaction::Action;
  Transaction& transaction = broker_.replicated.transactions[update.producer];
  const Time deadline = broker_.now() + broker_.parameters.producer.request_timeout;
  while (update.transaction > transaction.number && transaction.phase == Phase::writing_markers) {
    if (broker_.now() >= deadline || !quorum_.is_coordinator()) co_return Ack{Status::not_leader};
    co_await ended_.wait(broker_.parameters.producer.retry_backoff);
  }
  const bool may_change = co_await quorum_.replicate_as_coordinator();
  if (!may_change) co_return Ack{Status::not_leader};
  if (update.transaction < transaction.number) co_return Ack{Status::fenced};
  if (update.transaction > transaction.number) {
    invariant(transaction.phase == Phase::ended, "a producer has one transaction at a time");
    transaction = {update.transaction, Phase::open,   false, broker_.now(),
                   update.group,       update.inputs, {}};
  }
  if (transaction.phase == Phase::open) {
    const Group& group = broker_.replicated.groups[update.group];
    const auto owned = [&](PartitionId input) { return group.owns(update.member, input); };
    const bool is_zombie = group.settings->fencing && !std::ranges::all_of(update.inputs, owned);
    if (update.action == Action::add_partitions && !is_zombie) {
      transaction.outputs.insert(update.outputs.begin(), update.outputs.end());
      co_return Ack{Status::ok};
    }
    decide(update.producer, transaction, update.action == Action::commit && !is_zombie);
    if (transaction.committed) groups_.commit(update.group, update.offsets);
  }
  co_return Ack{transaction.committed ? Status::ok : Status::fenced};
}

Task<OffsetsReply> Transactions::on(const FetchOffsets& request) {
  OffsetsReply reply;
  reply.status = Status::not_leader;
  const bool may_change = co_await quorum_.replicate_as_coordinator();
  if (!may_change) co_return reply;
  reply = groups_.committed(request);
  if (!reply.accepted() || !broker_.replicated.groups[request.group].settings->fencing)
    co_return reply;
  for (auto& [producer, transaction] : broker_.replicated.transactions) {
    if (transaction.phase == Phase::open && transaction.group == request.group &&
        std::ranges::find_first_of(transaction.inputs, request.partitions) !=
            transaction.inputs.end()) {
      decide(producer, transaction, false);
    }
  }
  co_return reply;
}

void Transactions::decide(ProducerId producer, Transaction& transaction, bool commit) {
  transaction.phase = Phase::writing_markers;
  transaction.committed = commit;
  broker_.monitor.groups()[transaction.group]->emit(commit ? committed_transactions
                                                           : aborted_transactions);
  broker_.monitor.end_transaction(producer, commit);
  if (!writing_.contains(producer)) broker_.node.spawn(write_markers(producer, transaction));
}

Task<> Transactions::write_markers(ProducerId producer, Transaction& transaction) {
  writing_.insert(producer);
  Batch batch;
  batch.kind = transaction.committed ? Batch::Kind::commit_marker : Batch::Kind::abort_marker;
  batch.producer = producer;
  batch.transaction = transaction.number;
  const auto marker = Shared<Batch>::make(std::move(batch));
  std::set<PartitionId> left = transaction.outputs;
  while (!left.empty() && quorum_.is_coordinator()) {
    std::set<BrokerId> leaders;
    for (const PartitionId each : left) leaders.insert(broker_.metadata->partitions[each].leader);
    leaders.erase(no_broker);
    for (const BrokerId leader : leaders) co_await write_marker(leader, marker, left);
    if (!left.empty()) co_await broker_.node.sleep(broker_.parameters.producer.retry_backoff);
  }
  if (left.empty() && transaction.number == marker->transaction) transaction.phase = Phase::ended;
  writing_.erase(producer);
  ended_.notify();
}

Task<> Transactions::write_marker(BrokerId leader, Shared<Batch> marker,
                                  std::set<PartitionId>& left) {
  List<Produce::Item> items;
  for (const PartitionId partition : left) {
    if (broker_.metadata->partitions[partition].leader == leader)
      items.push_back({partition, marker});
  }
  Produce request;
  request.size = items.size() * marker->bytes;
  request.items = Shared<List<Produce::Item>>::make(std::move(items));
  Connection& connection =
      connections_.try_emplace(leader, broker_.node.endpoint(), broker_.node.nodes()[leader])
          .first->second;
  const Produced reply =
      co_await connection.call(request, broker_.parameters.producer.request_timeout);
  for (std::size_t i = 0; i < request.items->size(); ++i) {
    if (reply.result(i) == Status::ok) left.erase((*request.items)[i].partition);
  }
}

}  // namespace faultline::commit_log
