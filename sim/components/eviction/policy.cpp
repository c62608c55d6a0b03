#include "sim/components/eviction/policy.hpp"

#include "sim/components/eviction/policies.hpp"

namespace faultline {

std::vector<ChoiceOf<Eviction>> eviction_choices() {
  return {
      {"fifo", Eviction::fifo, "first in, first out"},
      {"random", Eviction::random, "a random entry"},
      {"clock", Eviction::clock, "CLOCK: FIFO with a second chance for entries that were used"},
      {"lru", Eviction::lru, "least recently used"},
      {"lfu", Eviction::lfu, "least frequently used"},
      {"2q", Eviction::two_q,
       "2Q: new entries go first; keys requested again after eviction are protected"},
      {"arc", Eviction::arc, "adaptive replacement cache: balances recency and frequency (ZFS)"},
      {"sieve", Eviction::sieve,
       "SIEVE: a moving hand evicts unvisited entries and leaves the others in place"},
      {"s3_fifo", Eviction::s3_fifo,
       "S3-FIFO: a small queue drops entries used only once; the main queue gives second chances"},
      {"w_tiny_lfu", Eviction::w_tiny_lfu,
       "W-TinyLFU: a new entry is admitted only if it is more popular than the victim (Caffeine)"},
  };
}

std::unique_ptr<EvictionPolicy> make_eviction_policy(Eviction policy, std::uint64_t capacity,
                                                     const RandomStream& random) {
  switch (policy) {
    case Eviction::fifo:
      return eviction::make_fifo(capacity);
    case Eviction::random:
      return eviction::make_random(capacity, random);
    case Eviction::clock:
      return eviction::make_clock(capacity);
    case Eviction::lru:
      return eviction::make_lru(capacity);
    case Eviction::lfu:
      return eviction::make_lfu(capacity);
    case Eviction::two_q:
      return eviction::make_two_q(capacity);
    case Eviction::arc:
      return eviction::make_arc(capacity);
    case Eviction::sieve:
      return eviction::make_sieve(capacity);
    case Eviction::s3_fifo:
      return eviction::make_s3_fifo(capacity);
    case Eviction::w_tiny_lfu:
      return eviction::make_w_tiny_lfu(capacity);
  }
  return nullptr;
}

}  // namespace faultline
