#include "models/replication/leader_follower/log_writer.hpp"

#include <algorithm>
#include <cassert>
#include <chrono>
#include <utility>

namespace faultline::leader_follower {
namespace {
constexpr ObstacleKind slow_write{"disk_stall", "{node} was stalled by a slow write to its log"};
/// Beyond this, an asynchronous commit waits for the disk. It is the limit of PostgreSQL's default
/// for wal_buffers.
constexpr Bytes max_buffered_bytes = 16U << 20U;
}  // namespace

void LogWriter::persist() {
  flush_requested_ = true;
  if (parameters_.durability == Durability::memory) {
    persisted_ = log().last();
    listener_.advance_commit();
  } else if (!writing_back_) {
    spawn(write_back());
  }
}

void LogWriter::buffer() {
  if (!std::exchange(flushes_periodically_, true)) spawn(flush_periodically());
  fill_buffer();
  if (buffered_ < log().last()) persist();
  listener_.advance_commit();
}

void LogWriter::fill_buffer() {
  buffered_ = std::max(accepted(), log().first() - 1);
  while (buffered_ < log().last() && buffered_bytes_ < max_buffered_bytes)
    buffered_bytes_ += log().at(++buffered_).bytes();
}

/// The random phase keeps a crash at a round time from always following a flush.
Task<> LogWriter::flush_periodically() {
  const Duration interval = *parameters_.log_flush_interval;
  co_await sleep(from_seconds(random().uniform(0, seconds(interval))));
  for (;;) {
    persist();
    co_await sleep(interval);
  }
}

/// Writes one batch at a time. The disk shares each sync with its other logs (machine.cpp). An
/// entry counts once the storage engine has it too, so a slow engine shows as replication lag.
Task<> LogWriter::write_back() {
  assert(!writing_back_ && persisted_ <= log().last());
  writing_back_ = true;
  while ((flush_requested_ ? persisted_ : accepted()) < log().last()) {
    flush_requested_ = false;
    const Bytes flushed = buffered_bytes_;
    write_began_ = context_.elapsed();
    const Index target = write_target_ = log().last();
    const std::uint64_t truncations = truncations_;
    for (Index index = std::max(persisted_ + 1, log().first()); index <= target; ++index) {
      unwritten_ += log().at(index).bytes();
    }
    if (!postpones_writes()) co_await context_.disk_write(std::exchange(unwritten_, 0));
    if (parameters_.durability == Durability::fsync) co_await context_.sync(durable_);
    if (storage_) co_await change_rows(persisted_ + 1, target);
    buffered_bytes_ -= flushed;
    disk_batches_.reached(++batches_written_);
    if (truncations != truncations_) continue;  // other entries stand there now
    persisted_ = target;
    listener_.log_written();
  }
  writing_back_ = false;
}

/// Has the storage engine take in what these entries write.
Task<> LogWriter::change_rows(Index first, Index last) {
  for (Index index = first; index <= last; ++index) {
    if (!log().has(index)) continue;  // truncated or forgotten meanwhile
    const Entry& entry = log().at(index);
    const std::uint32_t rows = entry.value != nil ? 1 : entry.unwritten;
    if (rows > 0) co_await storage_->write(entry.key, rows);
  }
}

/// A server that blocks on its disk answers when all that it has logged so far is written.
Task<> LogWriter::unblocked() {
  // What came during this batch is in the next.
  const std::uint64_t batch = batches_written_ + (write_target_ < log().last() ? 2 : 1);
  while (writing_back_ && batches_written_ < batch) {
    co_await disk_batches_.until(context_.endpoint(), batches_written_ + 1, std::chrono::hours(1));
  }
}

/// Crash recovery: what the process has left in the page cache may not be shipped yet.
Task<> LogWriter::sync_after_crash() {
  assert(!writing_back_);
  writing_back_ = true;
  write_began_ = context_.elapsed();
  co_await context_.sync(durable_);
  writing_back_ = false;
}

Obstacle LogWriter::stall(const Inquiry& inquiry) const {
  if (!writing_back_) return {};
  const bool syncs = parameters_.durability == Durability::fsync;
  const Duration waited = context_.elapsed() - write_began_;
  if (!(syncs ? inquiry.is_slow_sync(self(), waited) : inquiry.is_disk_stall(self(), waited)))
    return {};
  return {.kind = syncs ? &obstacles::disk_stall : &slow_write, .node = self()};
}

}  // namespace faultline::leader_follower
