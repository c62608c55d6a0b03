// What the nodes of a cache tell each other of their entries: now and then each sends the others a
// Bloom filter of its keys (Fan, Cao, Almeida and Broder, "Summary cache: a scalable wide-area web
// cache sharing protocol", IEEE/ACM Transactions on Networking 8(3), 2000; Squid calls them cache
// digests). Who misses looks into them, and asks a node that seems to have the key before it asks
// the store.
//
// Entries come and go, so a node counts them (CountingBloomFilter). What it sends is a bit for each
// count. It may be wrong in three ways, of which the first two cost a way in vain, and the third a
// request to the store: a key that passes by mistake; one that was dropped since; one that is new.
#pragma once

#include <optional>
#include <utility>
#include <vector>

#include "models/caching/cache/entries.hpp"
#include "sim/core/shared.hpp"
#include "sim/model/addresses.hpp"

namespace faultline::cache {

/// Of all keys that the sender has.
struct Summary {
  static constexpr std::string_view name = "summary";
  using Reply = void;
  Bytes bytes() const { return bytes_beside_data + keys->bytes(); }
  Shared<BloomFilter> keys;
};

struct Loan;
/// Asks for an entry, if it is there and has not expired.
struct Borrow {
  static constexpr std::string_view name = "borrow";
  using Reply = Loan;
  Key key = 0;
};
struct Loan {
  static constexpr std::string_view name = "loan";
  Loan() = default;
  explicit Loan(const Entry& entry) : there(true), answer(entry.answer), expires(entry.expires) {}
  Bytes bytes() const { return there ? answer.bytes() : bytes_beside_data; }
  bool there = false;
  Response answer;
  Time expires = never;
};

/// The latest summary of each of the others.
class Summaries {
 public:
  void take(EndpointId node, const Summary& summary) {
    for (auto& [other, keys] : known_) {
      if (other == node) {
        keys = summary.keys;
        return;
      }
    }
    known_.emplace_back(node, summary.keys);
  }
  void forget(EndpointId node) {
    std::erase_if(known_, [&](const auto& each) { return each.first == node; });
  }
  /// Of those that seem to have it, the one that was heard of first.
  std::optional<EndpointId> who_may_have(Key key) const {
    for (const auto& [node, keys] : known_) {
      if (keys->may_hold(key)) return node;
    }
    return std::nullopt;
  }

 private:
  std::vector<std::pair<EndpointId, Shared<BloomFilter>>> known_;
};

}  // namespace faultline::cache
