#include "models/messaging/log/reader.hpp"

#include <deque>

#include "models/messaging/log/client.hpp"
#include "models/messaging/log/fetcher.hpp"
#include "models/messaging/log/monitor.hpp"

namespace faultline::commit_log {

using messaging::Delivery;

bool is_log(const Upstream& service) { return service.model->name() == Log::name; }

std::vector<std::uint32_t> partitions_of(const Upstream& log, messaging::TopicId topic) {
  const auto& layout = static_cast<const Parameters*>(log.parameters)->layout;
  std::vector<std::uint32_t> all;
  for (std::uint32_t i = 0; layout && i < layout->count(topic); ++i)
    all.push_back(layout->first(topic) + i);
  return all;
}

class PartitionReader::State final : public Fetcher::Sink {
 public:
  struct Assigned {
    BrokerId leader = no_broker;
    std::size_t buffered = 0;
    Offset returned = 0;  ///< after the last record that fetch() has returned
  };
  /// The records of one response.
  struct Chunk {
    std::vector<Delivery> records;
    std::size_t taken = 0;
    messaging::Signal* drained = nullptr;
  };

  State(Context& context, const Upstream& log, bool committed_only)
      : client(context.endpoint(), log, [this] { follow_leaders(); }),
        read_committed(committed_only),
        fetcher(context.endpoint(), log.nodes, client.parameters(), identity(committed_only),
                *this),
        arrived(context.endpoint()),
        metadata_arrived(context.endpoint()) {}

  void follow(PartitionId partition, FetchPosition position) {
    const PartitionState known = client.partition(partition);
    position.leader_epoch = known.leader_epoch;
    assigned[partition].leader = known.leader;
    fetcher.follow(partition, known.leader, position);
    if (known.leader == no_broker) client.refresh();
  }

  FetchPosition receive(const FetchedPartition& part, std::span<const Entry> entries) override {
    const std::size_t before = incoming_.size();
    for (const Entry& entry : entries) {
      if (entry.aborted && read_committed) continue;
      Offset offset = entry.base;
      for (const RecordId id : entry.batch->records) {
        if (offset >= part.from.offset && id != compacted)
          incoming_.push_back({id, part.partition, offset});
        ++offset;
      }
    }
    Assigned& own = assigned[part.partition];
    if (own.buffered == 0) own.returned = part.from.offset;
    own.buffered += incoming_.size() - before;
    return {part.next, part.from.leader_epoch, part.epoch};
  }

  Task<> digest(Bytes) override {
    if (incoming_.empty()) co_return;
    messaging::Signal drained(client.endpoint());
    chunks.push_back({std::exchange(incoming_, {}), 0, &drained});
    arrived.notify();
    co_await drained.wait();
  }

  void leader_is_stale() override { client.refresh(); }
  /// A real consumer has one connection for its fetches and for metadata.
  void disconnected(BrokerId leader) override {
    client.connection(leader).close();
    client.refresh();
  }

  Client client;
  bool read_committed;
  Fetcher fetcher;
  FlatMap<PartitionId, Assigned> assigned;
  std::deque<Chunk> chunks;
  messaging::Signal arrived;
  messaging::Signal metadata_arrived;
  bool woken = false;

 private:
  static Fetch identity(bool committed_only) {
    Fetch fetch;
    fetch.read_committed = committed_only;
    return fetch;
  }

  void follow_leaders() {
    metadata_arrived.notify();
    for (PartitionId partition = 0; partition < client.layout().size(); ++partition) {
      const auto own = assigned.find(partition);
      if (own == assigned.end()) continue;
      const PartitionState known = client.partition(partition);
      const FetchPosition position = fetcher.position(partition);
      if (known.leader != own->second.leader || known.leader_epoch != position.leader_epoch)
        follow(partition, position);
    }
  }

  std::vector<Delivery> incoming_;
};

PartitionReader::PartitionReader(Context& context, const Upstream& log, bool read_committed)
    : state_(std::make_unique<State>(context, log, read_committed)) {}

PartitionReader::~PartitionReader() = default;

void PartitionReader::assign(std::uint32_t partition, std::uint64_t offset) {
  revoke(partition);
  state_->follow(partition, {offset});
}

void PartitionReader::revoke(std::uint32_t partition) {
  if (state_->assigned.erase(partition) == 0) return;
  state_->fetcher.drop(partition);
  for (State::Chunk& chunk : state_->chunks) {
    const auto first = chunk.records.begin() + static_cast<std::ptrdiff_t>(chunk.taken);
    const auto revoked = [&](const Delivery& each) { return each.partition == partition; };
    chunk.records.erase(std::remove_if(first, chunk.records.end(), revoked), chunk.records.end());
  }
}

std::uint64_t PartitionReader::position(std::uint32_t partition) const {
  const State::Assigned& own = state_->assigned.at(partition);
  return own.buffered > 0 ? own.returned : state_->fetcher.position(partition).offset;
}

Task<std::vector<Delivery>> PartitionReader::fetch(std::size_t max_records, Duration max_wait) {
  State& state = *state_;
  state.client.refresh_if_old();
  if (state.chunks.empty() && !state.woken) co_await state.arrived.wait(max_wait);
  state.woken = false;
  std::vector<Delivery> records;
  while (!state.chunks.empty() && records.size() < max_records) {
    State::Chunk& chunk = state.chunks.front();
    const auto taken = std::span(chunk.records).subspan(chunk.taken);
    const std::size_t count = std::min(taken.size(), max_records - records.size());
    records.insert(records.end(), taken.begin(),
                   taken.begin() + static_cast<std::ptrdiff_t>(count));
    chunk.taken += count;
    if (chunk.taken < chunk.records.size()) break;
    chunk.drained->notify();
    state.chunks.pop_front();
  }
  for (std::size_t first = 0, end = 0; first < records.size(); first = end) {
    while (end < records.size() && records[end].partition == records[first].partition) ++end;
    State::Assigned& own = state.assigned[records[first].partition];
    own.buffered -= end - first;
    own.returned = records[end - 1].offset + 1;
  }
  co_return records;
}

void PartitionReader::wake() {
  state_->woken = true;
  state_->arrived.notify();
}

Task<std::vector<std::uint64_t>> PartitionReader::end_offsets(
    std::vector<std::uint32_t> partitions) {
  Client& client = state_->client;
  const ProducerSettings& timers = client.parameters().producer;
  if (!partitions.empty() && client.partition(partitions.front()).leader == no_broker) {
    client.refresh();
    co_await state_->metadata_arrived.wait(timers.retry_backoff);
  }
  std::map<PartitionId, Offset> ends;
  for (bool first = true;; first = false) {
    std::map<BrokerId, ListOffsets> requests;
    for (const PartitionId partition : partitions) {
      if (!ends.contains(partition))
        requests[client.partition(partition).leader].partitions.push_back(partition);
    }
    if (requests.empty()) break;
    if (!first) {
      client.refresh();
      co_await Sleep(client.endpoint(), timers.retry_backoff);
    }
    requests.erase(no_broker);
    for (auto& [leader, request] : requests) {
      request.read_committed = state_->read_committed;
      const OffsetsReply reply =
          co_await client.connection(leader).call(request, timers.request_timeout);
      ends.insert(reply.offsets.begin(), reply.offsets.end());
    }
  }
  std::vector<std::uint64_t> in_order;
  in_order.reserve(partitions.size());
  for (const PartitionId partition : partitions) in_order.push_back(ends[partition]);
  co_return in_order;
}

namespace {
LogMonitor::Progress& progress_of(const messaging::GroupMonitor& group, PartitionId partition) {
  return static_cast<LogMonitor&>(group.broker()).progress(group.id(), partition);
}
}  // namespace

void GroupOffsets::set_position(std::uint32_t partition, std::uint64_t offset) const {
  progress_of(group_, partition).position = offset;
}
void GroupOffsets::set_committed(std::uint32_t partition, std::uint64_t offset) const {
  progress_of(group_, partition).committed = offset;
}
void GroupOffsets::set_owner(std::uint32_t partition, std::optional<std::uint32_t> node) const {
  progress_of(group_, partition).owner = node;
}

}  // namespace faultline::commit_log
