#include "models/messaging/log/partition_log.hpp"

#include <algorithm>

#include "models/messaging/log/monitor.hpp"

namespace faultline::commit_log {
namespace {

std::uint64_t count_records(const Batch& batch, Offset first) {
  const auto end = batch.records.begin() +
                   static_cast<std::ptrdiff_t>(std::min<Offset>(first, batch.records.size()));
  return static_cast<std::uint64_t>(
      std::count_if(batch.records.begin(), end, [](RecordId id) { return id != compacted; }));
}

}  // namespace

Offset PartitionLog::last_stable() const {
  Offset stable = high_watermark_;
  for (const auto& [id, first] : open_transactions_) stable = std::min(stable, first);
  return stable;
}

PartitionLog::Entries::const_iterator PartitionLog::find(Offset offset) const {
  // Most readers are at the tail.
  auto found = entries_.end();
  for (int step = 0; step < 4; ++step, --found) {
    if (found == entries_.begin() || std::prev(found)->end() <= offset) return found;
  }
  return std::partition_point(entries_.begin(), found,
                              [&](const Entry& entry) { return entry.end() <= offset; });
}

std::uint64_t PartitionLog::records_before(Offset offset) const {
  const auto entry = find(offset);
  if (entry == entries_.end()) return records_;
  return entry->records_before +
         count_records(*entry->batch, offset - std::min(offset, entry->base));
}

PartitionLog::EpochEnd PartitionLog::end_of(Epoch epoch) const {
  EpochEnd found{no_epoch, end_};
  for (auto each = epochs_.rbegin(); each != epochs_.rend(); ++each) {
    if (each->first <= epoch) return {each->first, found.end};
    found.end = each->second;
  }
  return found;
}

PartitionLog::Producer PartitionLog::producer(ProducerId id) const {
  const auto found = producers_.find(id);
  return found == producers_.end() ? Producer{} : found->second;
}

void PartitionLog::append(Entry entry, Time now) {
  invariant(entry.base >= end_, "offsets must ascend");
  if (disk_.journaled()) disk_.changed([this, old_end = end_] { cut(old_end); });
  const Bytes size = entry.batch->bytes;
  if (segments_.empty() || segments_.back().bytes + size > parameters_.segment_size) {
    segments_.push_back({entry.base});
  }
  segments_.back().bytes += size;
  segments_.back().modified = now;
  bytes_ += size;
  if (entry.leader_epoch > last_epoch()) epochs_.emplace_back(entry.leader_epoch, entry.base);
  entry.records_before = records_;
  records_ += parameters_.cleanup == Cleanup::compact ? count_records(*entry.batch, ~Offset{0})
                                                      : entry.batch->records.size();
  end_ = entry.end();
  track_producer(entries_.emplace_back(std::move(entry)));
}

void PartitionLog::track_producer(const Entry& entry) {
  const Batch& batch = *entry.batch;
  if (batch.kind == Batch::Kind::plain) return;
  Producer& producer = producers_[batch.producer];
  if (!batch.is_marker()) {
    producer = {batch.transaction, batch.sequence + 1, entry.end()};
    if (batch.kind == Batch::Kind::transactional) {
      open_transactions_.try_emplace(batch.producer, entry.base);
    }
    return;
  }
  producer.transaction = batch.transaction + 1;
  producer.end = entry.end();
  const auto open = open_transactions_.extract(batch.producer);
  if (open.empty() || batch.kind == Batch::Kind::commit_marker) return;
  for (auto each = entries_.begin() + (find(open.mapped()) - entries_.cbegin());
       each->base < entry.base; ++each) {
    if (each->batch->producer == batch.producer) each->aborted = true;
  }
}

void PartitionLog::rebuild_producers() {
  producers_.clear();
  open_transactions_.clear();
  for (const Entry& entry : entries_) track_producer(entry);
}

void PartitionLog::cut(Offset offset) {
  end_ = std::min(end_, offset);
  for (; !entries_.empty() && entries_.back().end() > offset; entries_.pop_back()) {
    const Entry& last = entries_.back();
    while (segments_.back().base > last.base) segments_.pop_back();
    segments_.back().bytes -= last.batch->bytes;
    bytes_ -= last.batch->bytes;
    records_ = last.records_before;
    end_ = std::min(end_, last.base);
  }
  while (!segments_.empty() && segments_.back().base >= end_) segments_.pop_back();
  while (!epochs_.empty() && epochs_.back().second >= end_) epochs_.pop_back();
  start_ = std::min(start_, end_);
  high_watermark_ = std::min(high_watermark_, end_);
  checkpoint_ = std::min(checkpoint_, end_);
}

std::uint64_t PartitionLog::truncate(Offset offset) {
  if (offset >= end_) return 0;
  const std::uint64_t before = records_;
  cut(offset);
  rebuild_producers();
  return before - records_;
}

void PartitionLog::restart_at(Offset offset) {
  truncate(0);
  start_ = end_ = high_watermark_ = offset;
}

void PartitionLog::recover() {
  high_watermark_ = std::max(checkpoint_, start_);
  rebuild_producers();
}

std::size_t PartitionLog::closed_segments() const {
  const auto open = std::ranges::upper_bound(segments_, last_stable(), {}, &Segment::base);
  return open == segments_.begin() ? 0 : static_cast<std::size_t>(open - segments_.begin() - 1);
}

void PartitionLog::apply_retention(Time now, LogMonitor& monitor) {
  while (!segments_.empty()) {
    const Segment& oldest = segments_.front();
    const Offset next = segments_.size() > 1 ? segments_[1].base : end_;
    const bool too_large = segments_.size() > 1 && parameters_.retention_size &&
                           bytes_ - oldest.bytes >= *parameters_.retention_size;
    if (!too_large && now - oldest.modified <= parameters_.retention) return;
    if (next > last_stable()) return;
    for (; !entries_.empty() && entries_.front().base < next; entries_.pop_front()) {
      for (const RecordId id : entries_.front().batch->records) monitor.removed(id);
    }
    bytes_ -= oldest.bytes;
    start_ = next;
    segments_.pop_front();
  }
}

bool PartitionLog::needs_compaction() const {
  Bytes clean = 0;
  Bytes dirty = 0;
  for (std::size_t i = closed_segments(); i-- > 0;) {
    (segments_[i].compacted ? clean : dirty) += segments_[i].bytes;
  }
  return dirty > 0 && dirty >= clean;
}

void PartitionLog::compact(LogMonitor& monitor) {
  const std::size_t closed = closed_segments();
  if (closed == 0) return;
  const Offset limit = segments_[closed].base;
  // From the newest to the oldest, so that the first record seen of a key is the one to keep.
  FlatMap<std::uint64_t, bool> seen;
  const auto is_obsolete = [&](RecordId id) {
    if (id == compacted) return false;
    const messaging::Record& record = monitor.record(id);
    return record.keyed && !seen.try_emplace(record.key, true).second;
  };
  std::size_t segment = closed - 1;
  for (auto entry = entries_.rbegin(); entry != entries_.rend(); ++entry) {
    if (entry->base >= limit || entry->aborted || entry->batch->is_marker()) continue;
    while (segments_[segment].base > entry->base) --segment;
    Batch kept = *entry->batch;
    for (auto id = kept.records.rbegin(); id != kept.records.rend(); ++id) {
      if (!is_obsolete(*id)) continue;
      monitor.superseded(*id);
      kept.bytes -= monitor.record(*id).size + Batch::record_overhead;
      *id = compacted;
    }
    if (kept.bytes == Batch::header) kept.bytes = 0;
    segments_[segment].bytes -= entry->batch->bytes - kept.bytes;
    bytes_ -= entry->batch->bytes - kept.bytes;
    entry->batch = Shared<Batch>::make(std::move(kept));
  }
  std::erase_if(entries_, [](const Entry& entry) { return entry.batch->bytes == 0; });
  for (std::size_t i = 0; i < closed; ++i) segments_[i].compacted = true;
  std::erase_if(segments_, [](const Segment& each) { return each.compacted && each.bytes == 0; });
  records_ = 0;
  for (Entry& entry : entries_) {
    entry.records_before = records_;
    records_ += count_records(*entry.batch, ~Offset{0});
  }
}

}  // namespace faultline::commit_log
