// The data node indexes, refreshes, merges, searches and recovers its replicas of shards.
#include <algorithm>
#include <utility>

#include "models/stores/search_index/costs.hpp"
#include "models/stores/search_index/search_index.hpp"
#include "models/stores/sliced_work.hpp"

namespace faultline::search_index {
namespace {

constexpr std::uint32_t write_queue_size = 10'000;
constexpr ResourceKind write_queue{"write_queue", "write queue", resources::pool};
constexpr ResourceKind search_queue{"search_queue", "search queue", resources::pool,
                                    "search_queue"};
constexpr Bytes hit_size = 16;  // an id and a score
constexpr Bytes recovery_chunk_size = 500'000;
constexpr double recovery_bandwidth = 40e6;  // This is per node, in bytes a second.

}  // namespace

SearchIndex::SearchIndex(Context& context, const Parameters& parameters, Durable& durable)
    : ModelNode(context),
      parameters_(parameters),
      durable_(durable),
      membership_(context, parameters),
      in_flight_(context.nodes().size()),
      overdue_(context.nodes().size()),
      searching_(context, search_queue, parameters.search_queue),
      indexing_(context, write_queue, write_queue_size) {}

void SearchIndex::start() {
  ClusterState& state = membership_.state();
  const std::uint32_t number = context_.number();
  const bool restarts = state.has_started[number];
  const bool new_disk = !std::exchange(durable_.formatted, true);
  state.has_started[number] = true;
  const std::size_t shards = state.shards.size();
  for (std::uint32_t shard = 0; shard < shards; ++shard) {
    if (!std::ranges::contains(state.shards[shard].nodes, number)) continue;
    ShardCopy& copy = durable_.copies[shard];
    if (!restarts) {
      const std::uint64_t documents = (parameters_.documents + shard) / shards;
      copy.add_merged({documents, documents * stored_size(parameters_, parameters_.document_size)});
    } else if (new_disk) {
      std::erase(state.shards[shard].in_sync, number);
    }
    open_.try_emplace(shard);
    spawn(keep_refreshing(shard));
  }
  spawn(keep_heartbeating());
}

// ---- membership -------------------------------------------------------------------------------

void SearchIndex::broadcast(const Heartbeat& heartbeat) {
  for (const EndpointId node : nodes()) {
    if (node != self()) tell(node, heartbeat);
  }
}

void SearchIndex::hang_up() { broadcast({std::nullopt, true}); }

void SearchIndex::on(EndpointId from, Heartbeat heartbeat) {
  const std::uint32_t node = context_.number_of(from);
  membership_.receive(node, heartbeat);
  overdue_[node] = 0;
  if (heartbeat.closing && node == membership_.state().master) broadcast(membership_.heartbeat());
  if (heartbeat.closing || heartbeat.lost_master) membership_.review();
}

Task<> SearchIndex::keep_heartbeating() {
  for (;;) {
    broadcast(membership_.heartbeat());
    const Time due = context_.elapsed() + 2 * parameters_.heartbeat;
    co_await sleep(parameters_.heartbeat);
    // After a pause of its own, a node first reads the heartbeats that have waited for it.
    if (context_.elapsed() > due) co_await sleep(failure_poll);
    membership_.review();
    for (auto& [shard, open] : open_) {
      if (!open.recovering && !is_in_sync(shard, context_.number())) spawn(recover(shard));
    }
  }
}

// ---- indexing ---------------------------------------------------------------------------------

Task<ShardReply> SearchIndex::on(EndpointId, IndexDocument document) {
  const std::uint32_t shard = document.shard;
  if (!document.to_replica) {
    const bool is_primary = !in_sync(shard).empty() && in_sync(shard).front() == context_.number();
    if (!is_primary || !membership_.has_master()) co_return ShardReply{Error::unavailable};
    if (indexing_.sheds()) co_return ShardReply{Error::overloaded};
  }
  ShardCopy& copy = durable_.copies.at(shard);
  const Duration work = parameters_.work.sample_duration(random());
  indexing_.take();
  co_await compute(
      document.query_work.value_or(work + index_cost(parameters_, copy, document.size, random())));
  co_await append_to_translog(document.size);
  indexing_.release();
  const Bytes stored = stored_size(parameters_, static_cast<double>(document.size));
  copy.index({1, stored});
  open_.at(shard).unrefreshed.push_back(context_.elapsed());
  emit(indexed_bytes, stored);
  if (document.to_replica) co_return ShardReply{};
  co_return co_await replicate(document);
}

/// Waits for every replica, or until the master has dropped it from the in-sync set.
Task<ShardReply> SearchIndex::replicate(IndexDocument document) {
  std::vector<EndpointId> replicas;
  for (const std::uint32_t node : in_sync(document.shard)) {
    if (node != context_.number()) replicas.push_back(nodes()[node]);
  }
  document.to_replica = true;
  document.query_work.reset();
  auto acks = ask(replicas, document);
  const auto is_done = [&](EndpointId replica) {
    return !is_in_sync(document.shard, context_.number_of(replica)) ||
           std::any_of(acks.begin(), acks.end(),
                       [&](const Answer<ShardReply>& ack) { return ack.from == replica; });
  };
  while (!std::ranges::all_of(replicas, is_done)) {
    if (context_.elapsed() >= document.deadline) co_return ShardReply{Error::timeout};
    co_await acks.all(failure_poll);
  }
  co_return ShardReply{};
}

Task<> SearchIndex::append_to_translog(Bytes size) {
  if (parameters_.durability != Durability::fsync) {
    co_await disk_write(size);
    co_return;
  }
  co_await translog_.keep(size);
}

// ---- segments ---------------------------------------------------------------------------------

Task<> SearchIndex::keep_refreshing(std::uint32_t shard) {
  ShardCopy& copy = durable_.copies.at(shard);
  for (;;) {
    co_await sleep(parameters_.refresh_interval);
    const Segment segment = copy.buffer();
    if (segment.documents == 0) continue;
    std::vector<Time> indexed;
    indexed.swap(open_.at(shard).unrefreshed);
    co_await stores::sliced_work(context_, Duration::zero(), segment.size);
    copy.refresh(segment);
    emit(refreshed_bytes, segment.size);
    emit(refreshed_documents, indexed.size());
    for (const Time at : indexed) {
      emit(visibility_delay, static_cast<std::uint64_t>((context_.elapsed() - at).count()));
    }
    start_merges(shard);
  }
}

void SearchIndex::start_merges(std::uint32_t shard) {
  const ShardCopy& copy = durable_.copies.at(shard);
  for (std::size_t tier = 0; tier < copy.tiers(); ++tier) {
    const std::optional<Segment> merged = copy.due_merge(tier, parameters_.merge_factor);
    if (merged && open_.at(shard).merging.insert(tier).second) spawn(merge(shard, tier, *merged));
  }
}

Task<> SearchIndex::merge(std::uint32_t shard, std::size_t tier, Segment merged) {
  co_await stores::sliced_work(context_, merge_cost(parameters_, merged), merged.size);
  durable_.copies.at(shard).merge(tier, parameters_.merge_factor);
  emit(merged_bytes, merged.size);
  open_.at(shard).merging.erase(tier);
  start_merges(shard);
}

// ---- reading ----------------------------------------------------------------------------------

double SearchIndex::uncached_vectors() const {
  if (parameters_.search == SearchType::text) return 0;
  std::uint64_t vectors = 0;
  for (const auto& [shard, copy] : durable_.copies) vectors += copy.searchable().documents;
  const double size = static_cast<double>(vectors) * vector_memory_size(parameters_);
  return size > parameters_.vector_memory ? 1 - parameters_.vector_memory / size : 0;
}

Task<ShardReply> SearchIndex::on(EndpointId, QueryShard query) {
  if (!is_in_sync(query.shard, context_.number())) co_return ShardReply{Error::unavailable};
  if (searching_.sheds()) {
    static_cast<IndexMonitor&>(*context_.service().monitor).search_rejected();
    co_return ShardReply{Error::overloaded};
  }
  const ShardCopy& copy = durable_.copies.at(query.shard);
  const auto hits =
      static_cast<std::uint32_t>(std::min<std::uint64_t>(query.hits, copy.searchable().documents));
  const Duration work = parameters_.work.sample_duration(random());
  const Cost cost = search_cost(parameters_, copy, hits, uncached_vectors(), random());
  searching_.take();
  const bool finished =
      co_await stores::sliced_work(context_, work + cost.cpu, cost.disk, query.deadline);
  searching_.release();
  if (!finished) {
    emit(EventKind::request_expired);
    co_return ShardReply{Error::timeout};
  }
  emit(compared_vectors, cost.comparisons);
  co_return ShardReply{Error::none, hits, hits * hit_size};
}

Task<ShardReply> SearchIndex::on(EndpointId, FetchDocuments fetch) {
  if (!is_in_sync(fetch.shard, context_.number())) co_return ShardReply{Error::unavailable};
  Duration work = work_per_fetch * fetch.documents;
  if (fetch.by_id) work += parameters_.work.sample_duration(random());
  co_await compute(fetch.query_work.value_or(work));
  const bool empty = durable_.copies.at(fetch.shard).total().documents == 0;
  const double size = empty ? 0 : parameters_.document_size * fetch.documents;
  co_return ShardReply{Error::none, fetch.documents, static_cast<Bytes>(size)};
}

// ---- recovery ---------------------------------------------------------------------------------

Task<RecoveryChunk> SearchIndex::on(EndpointId, Recover recover) {
  const Segment all = durable_.copies.at(recover.shard).total();
  const Bytes size = all.size - std::min(all.size, recover.has.size);
  const std::uint64_t documents = all.documents - std::min(all.documents, recover.has.documents);
  RecoveryChunk reply{{documents, size}, 0};
  if (size > recovery_chunk_size) {
    reply = {{documents * recovery_chunk_size / size, recovery_chunk_size},
             size - recovery_chunk_size};
  }
  co_await context_.disk_access(reply.chunk.size);
  co_return reply;
}

/// Copies what it has missed from the primary, throttled. Writes that come meanwhile follow at full
/// speed. A recovery that fails starts again with the next heartbeat.
Task<> SearchIndex::recover(std::uint32_t shard) {
  ShardCopy& copy = durable_.copies.at(shard);
  open_.at(shard).recovering = true;
  Segment received;
  std::optional<Bytes> missed;
  while (membership_.has_master() && !in_sync(shard).empty() &&
         membership_.hears(in_sync(shard).front())) {
    const Time began = context_.elapsed();
    const Recover request{shard, copy.total() += received};
    const auto reply =
        co_await call(nodes()[in_sync(shard).front()], request, parameters_.heartbeat);
    if (!reply) continue;
    co_await disk_write(reply->chunk.size);
    received += reply->chunk;
    if (reply->left == 0) {
      copy.add_merged(received);
      membership_.state().shards[shard].in_sync.push_back(context_.number());
      break;
    }
    if (!missed) missed = reply->chunk.size + reply->left;
    if (received.size >= *missed) continue;
    const auto recoveries = static_cast<double>(
        std::ranges::count_if(open_, [](const auto& each) { return each.second.recovering; }));
    const Time next = began + from_seconds(recoveries * recovery_chunk_size / recovery_bandwidth);
    co_await sleep(std::max(next - context_.elapsed(), Duration::zero()));
  }
  open_.at(shard).recovering = false;
}

}  // namespace faultline::search_index
