#include "sim/run/metrics/ledger.hpp"

#include <algorithm>
#include <array>
#include <ranges>

namespace faultline {

std::uint32_t ReplicaLedger::entry_of(Key key) {
  const auto [place, inserted] =
      places_.try_emplace(key, static_cast<std::uint32_t>(entries_.size()));
  if (inserted) {
    const std::vector<EndpointId> nodes = replica_nodes_(key);
    replicas_each_ = nodes.size();
    entries_.push_back({key, 0, false, Time{}});
    for (const EndpointId node : nodes) copies_.push_back({node, nil});
  }
  return place->second;
}

void ReplicaLedger::holds(Time at, EndpointId node, Key key, Value value) {
  set(at, entry_of(key), node, value);
}

void ReplicaLedger::hold(std::span<const Report> reports) {
  std::array<std::uint32_t, most_reports> entries;
  for (std::size_t i = 0; i < reports.size(); ++i) {
    entries[i] = entry_of(reports[i].key);
    __builtin_prefetch(&entries_[entries[i]]);
    __builtin_prefetch(&copies_[entries[i] * replicas_each_]);
  }
  for (std::size_t i = 0; i < reports.size(); ++i) {
    set(reports[i].at, entries[i], reports[i].node, reports[i].value);
  }
}

void ReplicaLedger::set(Time at, std::uint32_t entry, EndpointId node, Value value) {
  for (Copy& copy : copies_of(entry)) {
    if (copy.node != node) continue;
    set(at, entry, copy, value);
    return;
  }
  // It may have taken the place of another.
  const std::vector<EndpointId> nodes = replica_nodes_(entries_[entry].key);
  const auto place = static_cast<std::size_t>(std::ranges::find(nodes, node) - nodes.begin());
  if (place == nodes.size()) return;
  Copy& copy = copies_of(entry)[place];
  copy.node = node;
  set(at, entry, copy, value);
}

void ReplicaLedger::Divergence::add(const Divergence& other) {
  spans += other.spans;
  total += other.total;
  longest = std::max(longest, other.longest);
}

Duration ReplicaLedger::longest_open_divergence(Time now) const {
  Duration longest{0};
  if (diverged_ == 0) return longest;
  for (const Entry& entry : entries_) {
    if (entry.diverged) longest = std::max(longest, now - entry.since);
  }
  return longest;
}

void ReplicaLedger::Watch::add(const Watch& other) {
  keys += other.keys;
  remaining += other.remaining;
  last = std::max(last, other.last);
}

void ReplicaLedger::set(Time at, std::uint32_t entry, Copy& changed_copy, Value value) {
  changed_copy.value = value;
  const std::span<const Copy> copies = copies_of(entry);
  bool diverged = std::any_of(copies.begin(), copies.end(),
                              [&](const Copy& copy) { return copy.value != copies.front().value; });
  if (!excluded_.empty()) {
    auto members = copies | std::views::filter([&](const Copy& copy) { return counts(copy); });
    diverged =
        std::ranges::adjacent_find(members, std::not_equal_to(), &Copy::value) != members.end();
  }
  Entry& changed = entries_[entry];
  if (diverged != changed.diverged) {
    changed.diverged = diverged;
    if (diverged) {
      ++diverged_;
      changed.since = at;
    } else {
      --diverged_;
      divergence_.add({1, at - changed.since, at - changed.since});
    }
  }
  if (!diverged) changed.since = at;
  if (!diverged && changed.watched != 0) {
    for (std::size_t i = 0; i < watches_.size(); ++i) {
      if (((changed.watched >> i) & 1U) == 0) continue;
      --watches_[i].remaining;
      watches_[i].last = at;
    }
    changed.watched = 0;
  }
}

void ReplicaLedger::emptied(Time at, EndpointId node) {
  for (std::uint32_t entry = 0; entry < entries_.size(); ++entry) {
    for (Copy& copy : copies_of(entry)) {
      if (copy.node == node) set(at, entry, copy, nil);
    }
  }
}

void ReplicaLedger::exclude(Time at, std::vector<EndpointId> nodes) {
  excluded_ = std::move(nodes);
  for (std::uint32_t entry = 0; entry < entries_.size(); ++entry)
    set(at, entry, copies_of(entry).front(), copies_of(entry).front().value);
}

/// Silently: a key that it still has does not diverge and converge by that.
void ReplicaLedger::restarts(EndpointId node) {
  for (Copy& copy : copies_) {
    if (copy.node == node) copy.value = nil;
  }
}

void ReplicaLedger::restarted(Time at, EndpointId node) {
  for (std::uint32_t entry = 0; entry < entries_.size(); ++entry) {
    for (Copy& copy : copies_of(entry)) {
      if (copy.node == node && copy.value == nil) set(at, entry, copy, nil);
    }
  }
}

std::size_t ReplicaLedger::watch(Time at) {
  constexpr std::size_t most = 32;
  if (watches_.size() == most) return most;
  const std::size_t number = watches_.size();
  Watch watch{at, 0, 0, at};
  for (Entry& entry : entries_) {
    if (!entry.diverged) continue;
    entry.watched |= 1U << number;
    ++watch.keys;
  }
  watch.remaining = watch.keys;
  watches_.push_back(watch);
  return number;
}

std::vector<ReplicaLedger::Replicas> ReplicaLedger::replicas() const {
  std::vector<std::uint32_t> order(entries_.size());
  for (std::uint32_t i = 0; i < order.size(); ++i) order[i] = i;
  std::sort(order.begin(), order.end(),
            [this](std::uint32_t a, std::uint32_t b) { return entries_[a].key < entries_[b].key; });
  std::vector<Replicas> all;
  all.reserve(order.size());
  for (const std::uint32_t entry : order) {
    Replicas& replicas =
        all.emplace_back(Replicas{entries_[entry].key, entries_[entry].since, {}, {}});
    replicas.nodes.reserve(replicas_each_);
    replicas.values.reserve(replicas_each_);
    for (const Copy& copy : std::span(copies_).subspan(entry * replicas_each_, replicas_each_)) {
      if (!counts(copy)) continue;
      replicas.nodes.push_back(copy.node);
      replicas.values.push_back(copy.value);
    }
  }
  return all;
}

}  // namespace faultline
