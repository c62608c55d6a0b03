// What a cache node holds: answers of the store within a bound, and a policy that says which of
// them go when there are more (components/eviction/policy.hpp). An entry that has expired stays
// until somebody asks for it or its place is needed, as in memcached: nobody goes round and cleans
// up.
//
// If others are to know what is here (summaries.hpp), a filter keeps count of the keys.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "sim/components/eviction/policy.hpp"
#include "sim/components/sketches/bloom_filter.hpp"
#include "sim/core/flat_map.hpp"
#include "sim/core/pool.hpp"
#include "sim/core/time.hpp"
#include "sim/model/request.hpp"

namespace faultline::cache {

struct Entry : Pooled {
  Response answer;         ///< as the store gave it, with the token that came with it
  Time kept_at{};          ///< on a clock that nobody sets
  Time expires = never;    ///< on the same
  Duration fetched_in{0};  ///< how long the store took for it
};

class Entries {
 public:
  /// Bounded by number, or by the bytes of answers.
  enum class Bound : std::uint8_t { number, bytes };

  Entries(std::unique_ptr<EvictionPolicy> policy, Bound bound)
      : policy_(std::move(policy)), bound_(bound) {}

  /// From now on there is a summary(). Precondition: there are no entries yet.
  void sum_up(const FilterShape& shape) { keys_.emplace(shape); }
  /// What is here, probably. Precondition: sum_up() was called.
  BloomFilter summary() const { return keys_->without_counts(); }

  /// Somebody asks for it. Null if it is not here; else valid until the next change.
  const Entry* use(Key key) { return policy_->touch(key) ? find(key) : nullptr; }
  /// The same, which is no use of it.
  const Entry* find(Key key) const {
    const auto place = entries_.find(key);
    return place == entries_.end() ? nullptr : place->second.get();
  }

  /// As use(), without fetching the entry. Whether it is here.
  bool touch(Key key) { return policy_->touch(key); }

  /// These prefetch what use() and put() will need.
  void expect_use(Key key) const { policy_->expect(key); }
  void expect_put(Key key) const {
    policy_->expect(key);
    entries_.prefetch(key);
  }

  /// Takes it in and returns what had to go, `key` itself perhaps: some policies prefer what they
  /// have. Valid until the next change.
  std::span<const Evicted> put(Key key, Entry entry) {
    const auto size = static_cast<std::uint64_t>(entry.answer.bytes());
    auto& place = entries_[key];
    if (place == nullptr) {
      place = std::make_unique<Entry>(std::move(entry));
      if (keys_) keys_->add(key);
    } else {
      *place = std::move(entry);
    }
    const auto victims = policy_->insert(key, bound_ == Bound::number ? 1 : size);
    for (const Evicted& victim : victims) drop(victim.key);
    if (!victims.empty()) entries_.prefetch(policy_->likely_victim());
    return victims;
  }
  /// Makes an entry unfit to serve, even as a stale one, until put() renews it. That counts as a
  /// use, and the key keeps its rank with the policy.
  void supersede(Key key) {
    constexpr std::chrono::hours century(100 * 365 * 24);
    if (touch(key)) entries_[key]->expires = Time{} - century;
  }
  /// Whether it was here.
  bool erase(Key key) { return policy_->erase(key) && drop(key); }
  void clear() {
    std::vector<Key> keys;
    keys.reserve(entries_.size());
    for (const auto& [key, entry] : entries_) keys.push_back(key);
    std::ranges::sort(keys);  // the map's order must not reach the policy
    for (const Key key : keys) erase(key);
  }
  std::size_t size() const { return entries_.size(); }

 private:
  bool drop(Key key) {
    if (entries_.erase(key) == 0) return false;
    if (keys_) keys_->remove(key);
    return true;
  }

  std::unique_ptr<EvictionPolicy> policy_;
  Bound bound_;
  PrefetchingMap<Key, std::unique_ptr<Entry>> entries_;
  std::optional<CountingBloomFilter> keys_;  ///< of these
};

}  // namespace faultline::cache
