// What is on its way between a cache node and the store, key by key. Two things follow from it.
//
// 1. Who may wait for whom. Reads of one key that miss at the same time need one answer, not one
//    each (request coalescing, "single flight").
//
// 2. What may be kept. An answer that left the store before a write, and comes back after it, would
//    be a stale entry that no later write drops: the *stale set* (Nishtala et al., "Scaling
//    Memcache at Facebook", NSDI 2013, section 3.2.1, which has leases against it). So:
//
//      a read's answer is kept only if no write of the key was under way since it was asked for;
//      a write's value is kept only if no other write of the key was, for who knows which is later.
//
//    For the same reason nobody joins a flight that a write has overtaken: whoever comes after the
//    write must see it.
#pragma once

#include <cstdint>
#include <memory>

#include "sim/components/replication/waiting.hpp"
#include "sim/core/flat_map.hpp"
#include "sim/model/request.hpp"

namespace faultline::cache {

/// Reads of one key that are under way, none of them overtaken by a write.
struct Flight {
  std::uint32_t asking = 0;
  const Response* answer = nullptr;  ///< valid while those who have waited are woken
  WaitingLine<int> landing;          ///< of those who wait for it

  void hand_out(const Response& landed) {
    do {
      answer = &landed;
    } while (landing.wake_first());
  }
};

class Flights {
 public:
  using Shared = std::shared_ptr<Flight>;

  /// Null if nobody asks for the key, or a write has come between.
  Shared under_way(Key key) const {
    const auto place = flights_.find(key);
    return place == flights_.end() ? nullptr : place->second;
  }

  /// Prefetches what the next call for `key` needs.
  void expect(Key key) const { flights_.prefetch(key); }

  /// A read goes to the store.
  Shared take_off(Key key) {
    Shared& flight = flights_[key];
    if (flight == nullptr) flight = std::allocate_shared<Flight>(PoolAllocator<Flight>());
    ++flight->asking;
    return flight;
  }
  /// And is back; whether what it brings may be kept.
  bool land(Key key, const Shared& flight) {
    --flight->asking;
    const auto place = flights_.find(key);
    if (place == flights_.end() || place->second != flight) return false;
    if (flight->asking == 0) flights_.erase(key);
    return !writes_.contains(key);
  }

  /// A write goes to the store.
  void begin_write(Key key) {
    flights_.erase(key);
    Writes& writes = writes_[key];
    writes.met |= writes.under_way > 0;
    ++writes.under_way;
  }
  /// And is back; whether its value may be kept.
  bool end_write(Key key) {
    flights_.erase(key);
    const auto place = writes_.find(key);
    Writes& writes = place.value();
    const bool alone = !writes.met;
    if (--writes.under_way == 0) writes_.erase(place);
    return alone;
  }

  /// Somebody else has written the key: nothing that is under way is to be kept.
  void overtake(Key key) {
    flights_.erase(key);
    const auto place = writes_.find(key);
    if (place != writes_.end()) place.value().met = true;
  }

 private:
  struct Writes {
    std::uint32_t under_way = 0;
    bool met = false;  ///< some of them were under way at the same time
  };
  PrefetchingMap<Key, Shared> flights_;
  FlatMap<Key, Writes> writes_;
};

}  // namespace faultline::cache
