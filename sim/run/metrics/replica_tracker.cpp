#include "sim/run/metrics/replica_tracker.hpp"

#include <algorithm>

namespace faultline {

ReplicaTracker::ReplicaTracker(const Service& service)
    : reports_(service.copies()), cleared_(service.copies()) {
  for (std::uint32_t copy = 0; copy < service.copies(); ++copy) {
    // Any node of a group whose members change may come to hold a key.
    ledgers_.emplace_back([&service, copy](Key key) {
      return service.settings().members ? service.view(copy).nodes
                                        : service.replica_nodes(key, copy);
    });
    if (service.settings().members) follow_members(service, copy);
  }
}

void ReplicaTracker::follow_members(const Service& service, std::uint32_t copy) {
  const std::vector<EndpointId> replicas = service.replica_nodes(0, copy);
  std::vector<EndpointId> others = service.view(copy).nodes;
  std::erase_if(others, [&](EndpointId each) { return std::ranges::contains(replicas, each); });
  flush(copy).exclude(service.world().queue.now(), std::move(others));
}

ReplicaLedger& ReplicaTracker::flush(std::uint32_t copy) {
  ledgers_[copy].hold(reports_[copy]);
  reports_[copy].clear();
  return ledgers_[copy];
}

void ReplicaTracker::flush_all() {
  for (std::uint32_t copy = 0; copy < ledgers_.size(); ++copy) flush(copy);
}

std::size_t ReplicaTracker::diverged_keys() const {
  std::size_t keys = 0;
  for (const ReplicaLedger& ledger : ledgers_) keys += ledger.diverged();
  return keys;
}

ReplicaLedger::Divergence ReplicaTracker::take_divergence(Time now) {
  ReplicaLedger::Divergence divergence;
  for (ReplicaLedger& ledger : ledgers_) {
    divergence.add(ledger.take_divergence());
    divergence.longest = std::max(divergence.longest, ledger.longest_open_divergence(now));
  }
  return divergence;
}

std::size_t ReplicaTracker::watch(Time now) {
  flush_all();
  std::size_t number = 0;
  for (ReplicaLedger& ledger : ledgers_) number = ledger.watch(now);
  return number;
}

ReplicaLedger::Watch ReplicaTracker::watched(std::size_t number) const {
  ReplicaLedger::Watch all = ledgers_.front().watches()[number];
  for (std::size_t copy = 1; copy < ledgers_.size(); ++copy)
    all.add(ledgers_[copy].watches()[number]);
  return all;
}

void ReplicaTracker::moved(Key key, std::uint32_t copy, CameAlong what) {
  // A key that was never written has no place yet: its first write gives it one.
  if (what == CameAlong::nothing && !moved_.contains(key)) return;
  moved_[key] = copy;
  if (what == CameAlong::all) cleared_[copy].erase(key);
}

std::optional<std::uint32_t> ReplicaTracker::moved_to(Key key) const {
  const auto place = moved_.find(key);
  return place == moved_.end() ? std::nullopt : std::optional(place->second);
}

Value ReplicaTracker::cleared_at(std::uint32_t copy, Key key) const {
  const auto place = cleared_[copy].find(key);
  return place == cleared_[copy].end() ? nil : place->second;
}

}  // namespace faultline
