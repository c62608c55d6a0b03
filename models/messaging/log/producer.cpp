#include "models/messaging/log/producer.hpp"

#include "models/messaging/log/metrics.hpp"
#include "models/messaging/log/monitor.hpp"
#include "sim/model/obstacle.hpp"

namespace faultline::commit_log {

constexpr ResourceKind producer_buffer{"producer_buffer", "producer buffer", resources::pool,
                                       "buffer_size", true};
constexpr ResourceKind produce_requests{"in_flight", "in-flight limit", resources::pool,
                                        "max_in_flight", true};

LogProducer::Sender::Sender(Endpoint& endpoint, std::uint32_t max_in_flight, EndpointId broker)
    : wake(endpoint), requests(endpoint, produce_requests, max_in_flight, broker) {}

LogProducer::LogProducer(Endpoint& endpoint, const Upstream& log)
    : Producer(endpoint, messaging::BrokerMonitor::of(log)),
      client_(endpoint, log, [this] { reschedule_all(); }),
      kind_(client_.parameters().producer.idempotence == true ? Batch::Kind::idempotent
                                                              : Batch::Kind::plain),
      settings_(client_.parameters().producer),
      queues_(client_.layout().size()),
      sticky_(client_.layout().topics(),
              Sticky{static_cast<std::uint32_t>(scatter(producer_id())), 0}),
      brokers_(log.nodes),
      buffer_(endpoint, producer_buffer, static_cast<double>(settings_.buffer_size),
              log.nodes.front()),
      emptied_(endpoint) {}

EndpointId LogProducer::stalled_node(const Inquiry& inquiry) const {
  const Metadata& metadata = *static_cast<const LogMonitor&>(broker()).replicated().metadata;
  for (const auto& [broker, sender] : senders_) {
    if (sender.in_flight == 0 && sender.waiting.empty()) continue;
    const EndpointId node = brokers_[broker];
    if (!inquiry.reaches(inquiry.client, node) || client_.connection(broker).is_backed_off())
      return node;
    const bool is_fenced = !metadata.brokers[broker].alive;
    if (is_fenced && 2 * inquiry.count_reached(node, brokers_) <= brokers_.size()) return node;
  }
  return no_endpoint;
}

/// Records without a key stay with one partition for a batch's worth of bytes.
PartitionId LogProducer::partition_of(RecordId id) {
  const messaging::Record& record = broker().record(id);
  const PartitionId first = client_.layout().first(record.topic);
  const std::uint32_t count = client_.layout().count(record.topic);
  if (record.keyed && !settings_.ignore_keys) return first + partition_for(record.key, count);
  static_cast<LogMonitor&>(broker()).record_spread();
  Sticky& sticky = sticky_[record.topic];
  const Bytes size = record.size + Batch::record_overhead;
  if (sticky.bytes > 0 && Batch::header + sticky.bytes + size > settings_.batch_size) {
    sticky = {sticky.partition % count + 1, 0};
  }
  for (std::uint32_t tried = 0; tried < count; ++tried, ++sticky.partition) {
    if (client_.partition(first + sticky.partition % count).leader != no_broker) break;
  }
  sticky.bytes += size;
  return first + sticky.partition % count;
}

void LogProducer::append(RecordId id, PartitionId partition) {
  const Bytes size = broker().record(id).size + Batch::record_overhead;
  if (is_too_large(Batch::header + size, client_.parameters().max_value_size, brokers_.front())) {
    return finish({&id, 1}, Outcome::failed, Error::overloaded);
  }
  if (buffered_ >= settings_.buffer_size) {
    report_buffer();
    buffer_.refuse();
    return finish({&id, 1}, Outcome::failed, Error::overloaded);
  }
  Batches& batches = queues_[partition].batches;
  const bool is_open = !batches.empty() && !batches.back().sealed;
  bool news = !is_open || batches.back().open.bytes + size > settings_.batch_size;
  if (news) {
    const Time now = client_.now();
    if (is_open) batches.back().due = std::min(batches.back().due, now);
    Pending& batch = batches.emplace_back();
    batch.open.records.reserve(16);
    batch.created = now;
    batch.due = now + settings_.linger;
    buffered_ += Batch::header;
    client_.refresh_if_old();
  }
  Pending& batch = batches.back();
  batch.open.records.push_back(id);
  batch.open.bytes += size;
  buffered_ += size;
  if (batch.open.bytes >= settings_.batch_size) {
    batch.due = client_.now();
    news = true;
  }
  if (news) {
    report_buffer();
    schedule(partition);
  }
  if (!expiring_) endpoint().tasks().spawn(expire_batches());
}

void LogProducer::report_buffer() {
  buffer_.set_in_use(static_cast<double>(std::min(buffered_, settings_.buffer_size)));
}

void LogProducer::schedule(PartitionId partition) {
  Queue& queue = queues_[partition];
  const auto next = std::ranges::find(queue.batches, false, &Pending::in_flight);
  if (next == queue.batches.end() || queue.held) return;
  const BrokerId leader = client_.partition(partition).leader;
  if (leader == no_broker) return client_.refresh();
  const bool one_at_a_time = settings_.max_in_flight == 1 || queue.sent_to != leader;
  if (queue.in_flight > 0 && one_at_a_time) return;
  const auto [place, is_new] =
      senders_.try_emplace(leader, endpoint(), settings_.max_in_flight, brokers_[leader]);
  Sender& sender = place->second;
  if (is_new) endpoint().tasks().spawn(run_sender(leader, sender));
  if (std::exchange(queue.listed_at, leader) != leader) sender.waiting.push_back(partition);
  if (next->due >= sender.due) return;
  sender.due = next->due;
  if (has_room(sender)) sender.wake.notify();
}

void LogProducer::reschedule_all() {
  for (auto& [broker, sender] : senders_) {
    sender.waiting.clear();
    sender.due = never;
  }
  for (PartitionId partition = 0; partition < queues_.size(); ++partition) {
    queues_[partition].listed_at = no_broker;
    schedule(partition);
  }
}

/// With acks 0 there are no answers to wait for, only the socket's buffer (send.buffer.bytes).
bool LogProducer::has_room(const Sender& sender) const {
  return settings_.acks.number == 0 ? sender.bytes_in_flight < Bytes{128} * 1024
                                    : sender.in_flight < settings_.max_in_flight;
}

Task<> LogProducer::run_sender(BrokerId broker, Sender& sender) {
  Connection& connection = client_.connection(broker);
  for (;;) {
    if (sender.due == never || !has_room(sender)) {
      co_await sender.wake.wait();
    } else if (sender.due > client_.now()) {
      co_await sender.wake.wait(sender.due - client_.now());
    } else if (connection.is_ready()) {
      drain(broker, sender);
    } else {
      // The batches stay in their queues, from where they can go to a new leader.
      const bool connected = co_await connection.connect(settings_.request_timeout);
      if (connected || sender.waiting.empty()) continue;
      client_.refresh();
      static_cast<LogMonitor&>(this->broker()).batch_retried_again();
      co_await Sleep(endpoint(), settings_.retry_backoff);
    }
  }
}

void LogProducer::drain(BrokerId broker, Sender& sender) {
  constexpr Bytes max_request = 1'000'000;  // max.request.size
  Produce request;
  request.waits_for_replicas =
      settings_.waits_for_replicas() || kind_ == Batch::Kind::transactional;
  List<Produce::Item> items;
  List<Batches::iterator> batches;
  const List<PartitionId> waiting(sender.waiting.begin(), sender.waiting.end());
  items.reserve(waiting.size());
  batches.reserve(waiting.size());
  sender.waiting.clear();
  sender.due = never;
  for (const PartitionId partition : waiting) {
    Queue& queue = queues_[partition];
    queue.listed_at = no_broker;
    const auto next = std::ranges::find(queue.batches, false, &Pending::in_flight);
    if (next == queue.batches.end() || queue.held) continue;
    const bool backs_off = next->sealed && next->due > client_.now();
    if (backs_off || (!items.empty() && request.size + next->bytes() > max_request)) {
      schedule(partition);
      continue;
    }
    if (!next->sealed) seal(queue, *next);
    next->in_flight = true;
    ++next->attempts;
    ++queue.in_flight;
    queue.sent_to = broker;
    request.size += next->bytes();
    items.push_back({partition, next->sealed, next == queue.batches.begin()});
    batches.push_back(next);
  }
  if (items.empty()) return;
  for (const Produce::Item& item : items) schedule(item.partition);
  request.items = Shared<List<Produce::Item>>::make(std::move(items));
  endpoint().tasks().spawn(transmit(broker, sender, std::move(request), std::move(batches)));
}

void LogProducer::seal(Queue& queue, Pending& batch) {
  Duration waited{0};
  for (const RecordId id : batch.open.records)
    waited += client_.now() - broker().record(id).published;
  broker().emit(batches_sent);
  broker().emit(records_batched, batch.open.records.size());
  broker().emit(batching_time, static_cast<std::uint64_t>(waited.count()));
  batch.open.kind = kind_;
  batch.open.producer = producer_id();
  batch.open.transaction = transaction_;
  batch.open.sequence = queue.next_sequence++;
  batch.sealed = Shared<Batch>::make(std::move(batch.open));
}

Task<> LogProducer::transmit(BrokerId broker, Sender& sender, Produce request,
                             List<Batches::iterator> batches) {
  const List<Produce::Item>& items = *request.items;
  const bool waits = settings_.acks.number != 0 || request.waits_for_replicas;
  ++sender.in_flight;
  sender.bytes_in_flight += request.size;
  double fill = 0;
  for (std::size_t i = 0; i < items.size() && settings_.acks.number != 0; ++i) {
    const bool overflowed = std::next(batches[i]) != queues_[items[i].partition].batches.end();
    const Bytes bytes = batches[i]->bytes();
    fill =
        std::max(fill, overflowed ? 1
                                  : static_cast<double>(bytes) /
                                        static_cast<double>(std::max(bytes, settings_.batch_size)));
  }
  sender.requests.set_in_use(sender.fill += fill);
  const Time sent = client_.now();
  for (std::size_t i = 0; i < items.size() && !waits; ++i)
    settle(items[i].partition, batches[i], Status::ok);
  // With acks 0 the reply stands for TCP's acknowledgement, or for the broker's closing the
  // connection.
  const Produced reply =
      co_await client_.connection(broker).call(request, settings_.request_timeout);
  if (!has_room(sender)) sender.wake.notify();
  --sender.in_flight;
  sender.bytes_in_flight -= request.size;
  sender.fill = sender.in_flight == 0 ? 0 : sender.fill - fill;
  sender.requests.set_in_use(sender.fill);
  if (client_.now() - sent >= settings_.request_timeout) {
    static_cast<LogMonitor&>(this->broker()).produce_request_timed_out();
  }
  for (std::size_t i = 0; i < items.size(); ++i) {
    const Status status = reply.result(i);
    if (Client::has_failed(status) || status == Status::unconfirmed) client_.refresh();
    if (status == Status::ok && !request.waits_for_replicas)
      static_cast<LogMonitor&>(this->broker()).acknowledged_alone(broker, items[i].partition);
    if (waits) settle(items[i].partition, batches[i], status);
  }
}

void LogProducer::settle(PartitionId partition, Batches::iterator batch, Status status) {
  Queue& queue = queues_[partition];
  --queue.in_flight;
  batch->in_flight = false;
  batch->may_be_stored |= status == Status::disconnected || status == Status::unconfirmed;
  if (batch->expired) {
    remove(queue, batch);
  } else if (status == Status::ok) {
    finish(batch->sealed->records, Outcome::ok, Error::none);
    remove(queue, batch);
  } else if (status == Status::fenced || batch->abandoned ||
             (settings_.retries && batch->attempts > *settings_.retries)) {
    give_up(queue, batch, status == Status::not_leader ? Error::not_leader : Error::unavailable);
  } else {
    batch->due = client_.now() + settings_.retry_backoff;
    if (batch->attempts > 1) static_cast<LogMonitor&>(broker()).batch_retried_again();
  }
  schedule(partition);
}

LogProducer::Batches::iterator LogProducer::give_up(Queue& queue, Batches::iterator batch,
                                                    Error error) {
  finish(batch->sealed ? batch->sealed->records : batch->open.records,
         batch->may_be_stored ? Outcome::unknown : Outcome::failed,
         batch->may_be_stored ? Error::indeterminate : error);
  return remove(queue, batch);
}

LogProducer::Batches::iterator LogProducer::remove(Queue& queue, Batches::iterator batch) {
  buffered_ -= batch->bytes();
  report_buffer();
  if (buffered_ == 0) emptied_.notify();
  return queue.batches.erase(batch);
}

Task<> LogProducer::expire_batches() {
  expiring_ = true;
  while (buffered_ > 0) {
    co_await Sleep(endpoint(),
                   std::min<Duration>(settings_.delivery_timeout / 4, std::chrono::seconds(1)));
    for (Queue& queue : queues_) {
      auto batch = queue.batches.begin();
      while (batch != queue.batches.end() &&
             client_.now() - batch->created >= settings_.delivery_timeout) {
        if (batch->in_flight && !std::exchange(batch->expired, true)) {
          finish(batch->sealed->records, Outcome::unknown, Error::indeterminate);
        }
        batch = batch->in_flight ? std::next(batch) : give_up(queue, batch, Error::unavailable);
      }
    }
  }
  expiring_ = false;
}

void LogProducer::release(PartitionId partition) {
  queues_[partition].held = false;
  schedule(partition);
}

Task<> LogProducer::flush() {
  for (PartitionId partition = 0; partition < queues_.size() && buffered_ > 0; ++partition) {
    Batches& batches = queues_[partition].batches;
    if (batches.empty() || batches.back().sealed) continue;
    batches.back().due = client_.now();
    schedule(partition);
  }
  while (buffered_ > 0) co_await emptied_.wait();
}

void LogProducer::abandon() {
  for (Queue& queue : queues_) {
    for (auto batch = queue.batches.begin(); batch != queue.batches.end();) {
      batch->abandoned = true;
      batch = batch->in_flight ? std::next(batch) : give_up(queue, batch, Error::unavailable);
    }
  }
}

}  // namespace faultline::commit_log
