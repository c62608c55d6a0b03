#include "models/stores/object_store/object_store.hpp"

#include <algorithm>
#include <utility>

#include "models/replication/leader_follower/systems/coordinator.hpp"
#include "models/stores/object_store/monitor.hpp"
#include "sim/components/rpc/together.hpp"
#include "sim/core/to_size.hpp"

namespace faultline::object_store {
namespace {

constexpr Duration piece_timeout = std::chrono::seconds(30);
constexpr ResourceKind stream_limit{"stream_bandwidth", "bandwidth limit per stream",
                                    resources::timer};

/// CPU time to encode or decode. Assumed: 2 GB/s on one core.
Duration coding_time(Bytes size) { return from_seconds(static_cast<double>(size) / 2e9); }

Duration time_at(Bandwidth bandwidth, Bytes size) {
  return from_seconds(static_cast<double>(size) / bandwidth);
}

}  // namespace

void ObjectStore::start() {
  metadata_.join(context_.number(), !std::exchange(disk_.formatted, true));
  spawn(send_heartbeats());
}

Task<Response> ObjectStore::serve(Request request) {
  if (!ready()) co_return refused(Error::unavailable);
  co_await compute(parameters_.work);
  co_await call_metadata();
  if (request.kind == OperationKind::scan) {
    constexpr Bytes listing_entry = 200;
    Response listing;
    listing.size = listing_entry * request.keys_to_scan();
    co_return listing;
  }
  if (request.reads()) co_return co_await get(request);
  co_return co_await put(request);
}

Task<Response> ObjectStore::get(const Request& request) {
  const std::shared_ptr<const Object> object = metadata_.find(request.key, context_.elapsed());
  if (!object) co_return succeeded();
  if (request.with_value) {
    Transfer transfer{request, *object};
    const bool complete = co_await transfer_chunks(transfer);
    if (!complete) co_return refused(Error::unavailable);
  }
  Response response = found(object->value, object->size);
  response.size = object->size;  // also of an object from before the run, which has no value
  co_return response;
}

Task<Response> ObjectStore::put(const Request& request) {
  Object object;
  object.value = request.value;
  object.size = request.size;
  object.extents.resize(metadata_.chunk_count(object.size));
  Transfer transfer{request, object, &object.extents};
  const bool complete = co_await transfer_chunks(transfer);
  if (!complete) co_return refused(Error::unavailable);
  co_await call_metadata();
  if (!ready()) co_return refused(Error::unavailable);
  metadata_.commit(request.key, std::move(object), context_.elapsed());
  co_return succeeded();
}

Task<bool> ObjectStore::transfer_chunks(Transfer& transfer) {
  const std::size_t count = std::min<std::size_t>(metadata_.chunk_count(transfer.object.size),
                                                  parameters_.parallel_chunks);
  if (count <= 1) co_return co_await stream_chunks(transfer);
  std::vector<Task<bool>> streams;
  streams.reserve(count);
  while (streams.size() < count) streams.push_back(stream_chunks(transfer));
  co_await together(context_.endpoint(), std::move(streams));
  co_return !transfer.failed;
}

/// Takes one chunk after the other, until none is left or the client has given up.
Task<bool> ObjectStore::stream_chunks(Transfer& transfer) {
  const Object& object = transfer.object;
  const Bytes each = metadata_.chunk_size(object.size);
  while (!transfer.failed && transfer.next_chunk * each < object.size) {
    const std::size_t chunk = transfer.next_chunk++;
    const Bytes size = std::min(each, object.size - chunk * each);
    const Time begun = context_.elapsed();
    bool done = false;
    if (begun >= transfer.request.deadline) {
      emit(EventKind::request_expired, transfer.request.key);
    } else if (transfer.written != nullptr) {
      done = co_await write_chunk(size, (*transfer.written)[chunk]);
    } else {
      const ReadOutcome outcome =
          co_await read_pieces(metadata_.extent_of(transfer.request.key, object, chunk),
                               parameters_.code.piece_of(size));
      if (outcome == ReadOutcome::decoded) emit(degraded_reads);
      done = outcome != ReadOutcome::failed;
    }
    if (!done) {
      transfer.failed = true;
    } else if (parameters_.stream_bandwidth) {
      const Time due = begun + time_at(*parameters_.stream_bandwidth, size);
      if (due <= context_.elapsed()) continue;
      Endpoint& endpoint = context_.endpoint();
      co_await Sleep(endpoint, endpoint.machine().real(due - context_.elapsed()), stream_limit);
    }
  }
  co_return !transfer.failed;
}

/// Chunks have no content, so chance decides which ones the store has, and in which extent.
std::optional<std::size_t> ObjectStore::find_duplicate() {
  const std::deque<Extent>& extents = metadata_.extents();
  if (extents.empty() || !random().chance(parameters_.duplicate_fraction)) return std::nullopt;
  const std::size_t index = to_size(random().below(extents.size()));
  if (metadata_.live_pieces(extents[index], context_.elapsed()) < parameters_.code.data) {
    return std::nullopt;
  }
  return index;
}

Task<bool> ObjectStore::write_chunk(Bytes size, std::size_t& extent) {
  if (const std::optional<std::size_t> duplicate = find_duplicate()) {
    extent = *duplicate;
    emit(uploaded_bytes, size);
    emit(deduplicated_bytes, size);
    co_return true;
  }
  if (parameters_.code.data > 1) co_await compute(coding_time(size));
  const std::size_t group = to_size(random().below(metadata_.placement().groups()));
  co_return co_await write_pieces(group, size, extent);
}

/// Waits for all pieces, but once a quorum is stored only for receivers that still take data;
/// repair adds the others later. Without a quorum it starts over when a receiver turns out to be
/// dead.
Task<bool> ObjectStore::write_pieces(std::size_t group, Bytes size, std::size_t& extent) {
  const Code code = parameters_.code;
  const Time asked = context_.elapsed();
  const Holders targets = metadata_.targets(group, asked);
  std::vector<EndpointId> receivers;
  for (const NodeNumber node : targets) {
    if (node != no_node) receivers.push_back(nodes()[node]);
  }
  if (receivers.size() < code.write_quorum()) co_return false;

  const WritePiece write{code.piece_of(size)};
  Replies<PieceWritten> replies = ask(receivers, write);
  const bool all = co_await replies.all(straggler_timeout(receivers, write.size));
  if (all) observe_latency(asked);
  Holders holders;
  for (;;) {
    holders.assign(targets.size(), no_node);
    std::size_t stored = 0;
    for (const Answer<PieceWritten>& answer : replies) {
      const NodeNumber node = context_.number_of(answer.from);
      if (answer.reply.disk != metadata_.disk_number(node)) continue;
      holders[static_cast<std::size_t>(std::ranges::find(targets, node) - targets.begin())] = node;
      ++stored;
    }
    const auto is_receiving = [&](EndpointId node) {
      const Endpoint& peer = context_.endpoint().world().endpoint(node);  // as its connection shows
      return peer.up() && !peer.paused() &&
             metadata_.alive(context_.number_of(node), context_.elapsed()) &&
             !std::ranges::contains(replies, node, &Answer<PieceWritten>::from);
    };
    const bool waits =
        context_.elapsed() - asked <= piece_timeout && std::ranges::any_of(receivers, is_receiving);
    if (stored >= code.write_quorum() && !waits) {
      emit(uploaded_bytes, size);
      emit(written_bytes, stored * write.size);
      extent = metadata_.add_chunk(group, holders, size, context_.elapsed());
      co_return true;
    }
    if (replies.size() == receivers.size() || context_.elapsed() - asked > piece_timeout) {
      co_return false;
    }
    const bool more = co_await replies.until(replies.size() + 1, Metadata::heartbeat_interval / 10);
    if (more) {
      observe_latency(asked);
    } else if (stored < code.write_quorum() &&
               metadata_.targets(group, context_.elapsed()) != targets) {
      co_return co_await write_pieces(group, size, extent);
    }
  }
}

std::vector<EndpointId> ObjectStore::sources(const Extent& extent) {
  std::vector<EndpointId> live;
  for (const NodeNumber node : extent.holders) {
    if (metadata_.alive(node, context_.elapsed())) live.push_back(nodes()[node]);
  }
  if (parameters_.code.data > 1) return live;  // data pieces need no decoding
  random().shuffle(live);
  const std::vector<std::uint32_t>& zones = context_.service().zones;
  std::ranges::stable_sort(live, {}, [&](EndpointId node) {
    const bool other_zone = zones[context_.number_of(node)] != zones[context_.number()];
    return std::pair(other_zone, context_.distance(node));
  });
  return live;
}

/// Asks one more holder for each that refuses or straggles.
Task<ObjectStore::ReadOutcome> ObjectStore::read_pieces(std::size_t extent, Bytes piece_size) {
  const std::size_t needed = parameters_.code.data;
  const std::vector<EndpointId> holders = sources(metadata_.extents()[extent]);
  if (holders.size() < needed) co_return ReadOutcome::failed;
  const NodeNumber last_data = metadata_.extents()[extent].holders[needed - 1];
  const bool has_data = last_data == context_.number_of(holders[needed - 1]);

  const ReadPiece read{piece_size};
  Replies<PieceRead> replies = ask(std::span(holders).first(needed), read);
  std::size_t asked = needed;
  Time last_asked = context_.elapsed();
  for (;;) {
    const bool none_left = asked == holders.size();
    const Duration timeout = none_left ? piece_timeout : straggler_timeout(holders, piece_size);
    const bool enough = co_await replies.until(needed, timeout);
    if (enough) break;
    if (none_left) co_return ReadOutcome::failed;
    const bool refusal = asked - replies.size() + replies.accepted() < needed;
    const std::size_t more = refusal ? 1 : needed - replies.accepted();
    for (const std::size_t end = std::min(asked + more, holders.size()); asked < end; ++asked) {
      replies.also_ask<ObjectStore>(holders[asked], read);
    }
    last_asked = context_.elapsed();
  }
  observe_latency(last_asked);
  if (needed == 1 || (has_data && asked == needed)) co_return ReadOutcome::direct;
  co_await compute(coding_time(needed * piece_size));
  co_return ReadOutcome::decoded;
}

/// It follows the latency that is usual here, or overload would cause yet more reads.
Duration ObjectStore::straggler_timeout(std::span<const EndpointId> asked, Bytes piece_size) const {
  Duration farthest{0};
  for (const EndpointId node : asked) farthest = std::max(farthest, context_.distance(node));
  return std::chrono::milliseconds(100) + 2 * farthest + time_at(50e6, piece_size) +
         3 * piece_latency_;
}

void ObjectStore::observe_latency(Time asked) {
  piece_latency_ += (context_.elapsed() - asked - piece_latency_) / 8;
}

Task<PieceRead> ObjectStore::on(EndpointId, ReadPiece read) {
  co_await context_.disk_access(read.size);
  co_return PieceRead{true, read.size};
}

Task<PieceWritten> ObjectStore::on(EndpointId, WritePiece write) {
  co_await write_back_.keep(write.size);
  co_return PieceWritten{metadata_.disk_number(context_.number())};
}

Task<> ObjectStore::send_heartbeats() {
  for (;;) {
    const Time next = context_.elapsed() + Metadata::heartbeat_interval;
    const bool reached = co_await leader_follower::reaches_coordinator(
        context_, context_.nodes(), 2 * Metadata::heartbeat_interval);
    if (reached) {
      metadata_.heartbeat(context_.number(), context_.elapsed());
      if (!repairing_) spawn(repair_extents());
    }
    if (next > context_.elapsed()) co_await sleep(next - context_.elapsed());
  }
}

Task<> ObjectStore::repair_extents() {
  repairing_ = true;
  while (ready()) {
    const std::optional<Repair> repair = metadata_.claim_repair(context_.number());
    if (!repair) break;
    const bool rebuilt = co_await rebuild(repair->extent);
    metadata_.finish_repair(context_.number(), *repair, rebuilt);
  }
  repairing_ = false;
}

/// Works in steps, between which requests get their turn at the disks.
Task<bool> ObjectStore::rebuild(std::size_t extent) {
  constexpr Bytes max_step = 4'000'000;
  for (Bytes left = metadata_.extents()[extent].piece_bytes; left > 0;) {
    const Bytes step = std::min(left, max_step);
    const Bytes read = step * parameters_.code.data;
    const Time due = context_.elapsed() + time_at(parameters_.repair_bandwidth, read);
    const ReadOutcome outcome = co_await read_pieces(extent, step);
    if (outcome == ReadOutcome::failed) co_return false;
    co_await write_back_.keep(step);
    if (due > context_.elapsed()) co_await sleep(due - context_.elapsed());
    emit(repair_read_bytes, read);
    emit(repaired_bytes, step);
    left -= step;
  }
  co_return true;
}

}  // namespace faultline::object_store
