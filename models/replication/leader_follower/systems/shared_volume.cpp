#include "models/replication/leader_follower/systems/shared_volume.hpp"

#include <algorithm>
#include <cassert>
#include <map>

namespace faultline::leader_follower {

SharedVolume::SharedVolume(const FailoverContext& context, const LeaderLock& lock)
    : FailoverContext(context),
      lock_(lock),
      stored_(context_.endpoint().world().shared_state<std::map<EndpointId, StoredLog>>(
          "shared volumes")[nodes().front()]) {}

Duration SharedVolume::round_trip() const {
  const Duration there = parameters_.zone_latency.sample_duration(random());
  return there + parameters_.zone_latency.sample_duration(random());
}

Task<> SharedVolume::write(Term term, Index index) {
  const Duration first = round_trip();
  const Duration second = round_trip();
  co_await sleep(std::min(first, second));
  while (leadership.leads(term) && without_coordinator(context_, group.voters()))
    co_await sleep(parameters_.heartbeat);
  if (!leadership.leads(term) || lock_.term != term) co_return;
  // A snapshot may have brought this node entries that its predecessor had not committed.
  if (const Index base = log().first() - 1; base > last())
    stored_ = {{log().term_at(base), base}, {}};
  while (last() < index) stored_.entries.push_back(log().at(last() + 1));
  trim();
  replica.advance_commit();
}

void SharedVolume::trim() {
  Index everywhere = last();
  for (const Follower& each : followers) {
    if (each.has_data) everywhere = std::min(everywhere, each.match);
  }
  for (; stored_.base.index < everywhere; stored_.entries.pop_front())
    stored_.base = {stored_.entries.front().term, stored_.base.index + 1};
}

void SharedVolume::recover() {
  assert(can_recover());
  Tail tail;
  tail.common = stored_.base.index;
  auto next = stored_.entries.begin();
  for (; next != stored_.entries.end() && has({next->term, tail.common + 1}); ++next) ++tail.common;
  if (next == stored_.entries.end()) return;
  tail.entries.assign(next, stored_.entries.end());
  tail.end = {tail.entries.back().term, last()};
  replica.take_tail(tail);
}

}  // namespace faultline::leader_follower
