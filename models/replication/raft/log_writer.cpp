#include "models/replication/raft/log_writer.hpp"

#include <algorithm>
#include <cassert>

namespace faultline::raft {

void LogWriter::recover() {
  assert(!writing_);
  durable_ = log().last();
}

void LogWriter::note_rewrite(Index covered) {
  assert(covered <= log().last());
  ++rewrites_;  // Tasks that await the disk may be waiting for entries that are gone.
  durable_ = std::clamp(durable_, covered, log().last());
}

Task<bool> LogWriter::persist_entries(Index index, Duration timeout) {
  // A stalled server does not even answer a heartbeat before its sync has ended.
  const Index needed = std::max(index, durable_ + 1);
  assert(needed == index || stalled());
  const std::uint64_t rewrites = rewrites_;
  write();
  if (durable_ < needed) co_await durable_line_.until(context_.endpoint(), needed, timeout);
  co_return durable_ >= needed&& rewrites == rewrites_;
}

/// A vote that a crash could undo would be worth nothing.
Task<> LogWriter::persist_vote() {
  if (parameters_.durability == Durability::memory) co_return;
  const Time began = context_.elapsed();
  co_await context_.disk_write(sizeof(Term) + sizeof(std::uint32_t));
  if (parameters_.durability == Durability::fsync) co_await context_.sync(state_);
  note_sync(began);
}

std::uint64_t LogWriter::request_sync() {
  assert(writing_ || !syncing_);
  const std::uint64_t number = syncs_ + (syncing_ ? 2 : 1);
  sync_requested_ = true;
  write();
  return number;
}

/// One batch after the other; the disk shares each sync with its other logs (machine.cpp).
Task<> LogWriter::write_back() {
  assert(!writing_ && !syncing_);
  writing_ = true;
  for (bool follows_a_sync = false; has_unsynced(); follows_a_sync = true) {
    const Index target = log().last();
    const std::uint64_t rewrites = rewrites_;
    Bytes size = 0;
    for (Index index = std::max(durable_ + 1, log().first()); index <= target; ++index) {
      size += log().at(index).bytes();
    }
    sync_began_ = context_.elapsed();
    syncing_ = true;
    sync_requested_ = false;
    if (parameters_.durability != Durability::memory) co_await context_.disk_write(size);
    if (parameters_.durability == Durability::fsync) co_await context_.sync(state_);
    if (follows_a_sync) {
      const std::optional<Duration> jitter = draw_jitter();
      if (jitter) co_await context_.sleep(*jitter);
    }
    past_stalls_ += current_stall();
    syncing_ = false;
    ++syncs_;
    note_sync(sync_began_);
    actions_.apply_committed();
    if (rewrites == rewrites_) {  // else other entries stand there now
      durable_ = target;
      durable_line_.reached(durable_);
      actions_.advance_commit_index();
    }
    after_sync();
  }
  writing_ = false;
}

void LogWriter::note_sync(Time began) {
  const Duration took = context_.elapsed() - began;
  if (took > parameters_.election_timeout_min)
    too_slow_until_ = context_.elapsed() + took + parameters_.election_timeout_max;
}

bool LogWriter::in_slow_sync(const Inquiry& inquiry) const {
  if (!syncing_ || parameters_.durability != Durability::fsync) return stalled();
  return inquiry.is_slow_sync(context_.self(), sync_age());
}

bool LogWriter::holds_up_server(const Inquiry& inquiry) const {
  return (blocked() || stalled()) && in_slow_sync(inquiry);
}

bool LogWriter::too_slow_to_vote() const {
  return context_.elapsed() < too_slow_until_ || current_stall() > parameters_.election_timeout_min;
}

}  // namespace faultline::raft
