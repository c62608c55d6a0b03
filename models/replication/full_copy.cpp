#include "models/replication/full_copy.hpp"

#include <algorithm>
#include <chrono>
#include <optional>

#include "sim/model/background_sleep.hpp"
#include "sim/model/replica_progress.hpp"

namespace faultline::replication {
namespace {

constexpr Bytes copy_chunk_size = Bytes{1} << 20U;
/// The bytes in flight, about as in a TCP window.
constexpr Bytes copy_window = 8 * copy_chunk_size;
constexpr Duration progress_poll = std::chrono::seconds(1);

}  // namespace

struct FullCopy::Transfer {
  EndpointId to{};
  CopyChunk head;
  Time heard{};
  Bytes stored = 0;
  std::optional<Time> receiver_began{};
  bool is_broken = false;
  WaitingLine<Bytes> progress;
};

Task<bool> FullCopy::send(EndpointId to, Bytes size) {
  const auto transfer = std::make_shared<Transfer>();
  transfer->to = to;
  transfer->head = {context_.elapsed(), size};
  spawn_in_background(context_, send_chunk(transfer, 0));
  co_await background_sleep(context_, costs_.copy_delay.value_or(Duration::zero()));
  transfer->heard = context_.elapsed();
  Duration stalled{0};
  Duration resend_after = 2 * progress_poll;
  for (Bytes sent = 0; transfer->stored < size;) {
    if (transfer->is_broken || context_.elapsed() > transfer->heard + connection_timeout)
      co_return false;
    sent = std::max(sent, transfer->stored);
    for (; sent < std::min(size, transfer->stored + copy_window); sent += copy_chunk_size) {
      const Bytes chunk = std::min(copy_chunk_size, size - sent);
      if (costs_.copy_limit)
        co_await background_sleep(context_,
                                  from_seconds(static_cast<double>(chunk) / *costs_.copy_limit));
      spawn_in_background(context_, send_chunk(transfer, chunk));
    }
    const bool advanced =
        co_await transfer->progress.until(context_.endpoint(), transfer->stored + 1, progress_poll);
    stalled = advanced ? Duration::zero() : stalled + progress_poll;
    if (advanced) continue;
    spawn_in_background(context_, send_chunk(transfer, 0));
    // The receiver answers, but the chunks in flight seem to be lost.
    if (stalled >= resend_after && context_.elapsed() <= transfer->heard + progress_poll) {
      sent = transfer->stored;
      resend_after *= 2;
    }
  }
  co_return true;
}

Task<> FullCopy::send_chunk(std::shared_ptr<Transfer> transfer, Bytes size) {
  co_await pass(Stage::disk, size);
  co_await pass(Stage::core, size);
  CopyChunk chunk = transfer->head;
  chunk.size = size;
  const auto reply =
      co_await call<CopyReceiver>(context_.endpoint(), transfer->to, chunk, connection_timeout);
  if (!reply) co_return;
  transfer->heard = context_.elapsed();
  transfer->is_broken |= transfer->receiver_began.value_or(reply->began) != reply->began;
  transfer->receiver_began = reply->began;
  if (transfer->is_broken) co_return;
  transfer->stored = std::max(transfer->stored, reply->stored);
  transfer->progress.reached(transfer->stored);
}

Task<ChunkStored> FullCopy::receive(CopyChunk chunk, bool is_empty) {
  if (chunk.copy > receiving_.copy) {
    receiving_ = chunk;
    received_ = {0, context_.elapsed()};
    context_.emit(is_empty ? copy_to_empty_node_began : full_copy_began, chunk.total);
  }
  co_await pass(Stage::core, chunk.size);
  co_await pass(Stage::disk, chunk.size);
  if (chunk.copy != receiving_.copy) co_return ChunkStored{0, context_.elapsed()};
  if (received_.stored < chunk.total && received_.stored + chunk.size >= chunk.total)
    context_.emit(full_copy_ended, chunk.total);
  received_.stored += chunk.size;
  co_return received_;
}

Task<> FullCopy::pass(Stage stage, Bytes size) {
  if (size == 0 || (stage == Stage::disk ? !on_disk_ : !costs_.copy_rate)) co_return;
  Turns& turns = turns_.at(static_cast<std::size_t>(stage));
  for (const std::uint64_t turn = turns.taken++; turns.done < turn;)
    co_await turns.line.until(context_.endpoint(), turn, std::chrono::hours(1));
  if (stage == Stage::disk) {
    co_await context_.disk_access(size);
  } else {
    co_await context_.compute(
        from_seconds(static_cast<double>(size) / costs_.copy_rate.value_or(1)));
  }
  turns.line.reached(++turns.done);
}

}  // namespace faultline::replication
