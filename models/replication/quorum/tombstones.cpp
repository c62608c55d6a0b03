// Deletes. A replica that erased a row could not tell another that the row is gone, so a delete
// writes a tombstone: a version without data. Compaction drops it after `gc_grace`. A replica that
// has missed the delete until then holds the only version, and the row comes back.
#include <algorithm>

#include "models/replication/quorum/quorum.hpp"
#include "sim/model/background_sleep.hpp"

namespace faultline::quorum {

Duration Quorum::grace_left(const Record& record) const {
  return Time(Duration(record.stamp().time)) + *parameters_.gc_grace - now();
}

Task<> Quorum::purge_when_due(Key key, Record tombstone) {
  monitor_->has_tombstones = true;
  co_await background_sleep(context_, std::max(grace_left(tombstone), Duration::zero()));
  const Record* const held = durable_.records.find(key);
  if (held == nullptr || !held->same(tombstone)) co_return;
  const Record nothing = tombstone.purged();
  if (!trees_.empty() && (ring_ != nullptr || is_replica(key)))
    tree_of(placement().partition_of(key))->update(key, tombstone.digest(), nothing.digest());
  durable_.records.put(key, nothing);
  monitor_->purged[key] = tombstone.stamp();
}

/// Counts a delete once, when the first read returns a row that it had removed.
void Quorum::note_if_resurrected(Key key, const Record& returned) {
  const auto deleted = monitor_->purged.find(key);
  if (deleted == monitor_->purged.end() || returned.size() == 0 ||
      deleted->second < returned.stamp())
    return;
  monitor_->purged.erase(deleted);
  ++monitor_->resurrected;
  emit(row_resurrected);
}

}  // namespace faultline::quorum
