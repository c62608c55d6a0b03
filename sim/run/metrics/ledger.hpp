// The replica ledger: which replica holds what, kept up to date as replicas change, so that the
// number of diverged keys is known at every instant without visiting any key.
//
// A key is diverged while its replicas do not all hold the same value. A replica that is down holds
// what it held; one that lost its disk holds nothing.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <span>
#include <utility>
#include <vector>

#include "sim/check/history/operation.hpp"
#include "sim/core/flat_map.hpp"
#include "sim/model/observer.hpp"

namespace faultline {

class ReplicaLedger {
 public:
  /// `replica_nodes` names the nodes that are to hold a key: the same number of them for every key.
  explicit ReplicaLedger(std::function<std::vector<EndpointId>(Key)> replica_nodes)
      : replica_nodes_(std::move(replica_nodes)) {
    places_.max_load_factor(0.8F);
  }

  /// Reports of nodes that are no replicas of the key (hints) are ignored.
  void holds(Time at, EndpointId node, Key key, Value value);
  struct Report {
    Time at;
    EndpointId node;
    Key key;
    Value value;
  };
  /// The same for several in order, at most `most_reports`: what the ledger has of their keys comes
  /// into the cache together, not one after the other.
  void hold(std::span<const Report> reports);
  static constexpr std::size_t most_reports = 32;
  void emptied(Time at, EndpointId node);
  /// From now on these nodes are no members, so what they hold makes no key diverge.
  void exclude(Time at, std::vector<EndpointId> nodes);
  /// A node starts once more, and says by holds() what it has. Of what it had before nothing else
  /// is left once it has restarted().
  void restarts(EndpointId node);
  void restarted(Time at, EndpointId node);

  std::size_t diverged() const { return diverged_; }
  std::size_t keys() const { return entries_.size(); }
  std::size_t replicas_per_key() const {
    return replicas_each_ - std::min(replicas_each_, excluded_.size());
  }

  /// For how long keys were diverged: of those that have become equal since the last call.
  struct Divergence {
    std::uint64_t spans = 0;
    Duration total{0};
    Duration longest{0};
    void add(const Divergence& other);
  };
  Divergence take_divergence() { return std::exchange(divergence_, {}); }
  /// For how long the key that has been diverged the longest has been so at `now`; zero if none is.
  Duration longest_open_divergence(Time now) const;

  /// Starts to watch how long the keys diverged at `at` need until each has been equal on all
  /// replicas once. Returns the watch's number. At most 32 watches.
  std::size_t watch(Time at);
  struct Watch {
    Time from{};
    std::size_t keys = 0;  ///< diverged when the watch began
    std::size_t remaining = 0;
    Time last{};  ///< when the last of them became equal; `from` if there were none
    /// One that began at the same instant, of other keys.
    void add(const Watch& other);
  };
  const std::vector<Watch>& watches() const { return watches_; }

  /// What the replicas hold, keys ascending, replicas in order of preference; `nil` where nothing.
  struct Replicas {
    Key key;
    Time changed{};  ///< when they became equal last, or ceased to be
    std::vector<EndpointId> nodes;
    std::vector<Value> values;
  };
  std::vector<Replicas> replicas() const;

 private:
  struct Entry {
    Key key = 0;
    std::uint32_t watched = 0;  ///< one bit a watch
    bool diverged = false;
    Time since{};  ///< diverged from then on, if it is; else equal since the latest change
  };
  /// What one replica of a key holds.
  struct Copy {
    EndpointId node{};
    Value value = nil;
  };
  std::uint32_t entry_of(Key key);
  /// The copies of an entry, in order of preference.
  std::span<Copy> copies_of(std::uint32_t entry) {
    return std::span(copies_).subspan(entry * replicas_each_, replicas_each_);
  }
  void set(Time at, std::uint32_t entry, EndpointId node, Value value);
  void set(Time at, std::uint32_t entry, Copy& changed_copy, Value value);

  bool counts(const Copy& copy) const { return std::ranges::count(excluded_, copy.node) == 0; }

  std::function<std::vector<EndpointId>(Key)> replica_nodes_;
  std::vector<EndpointId> excluded_;
  FlatMap<Key, std::uint32_t> places_;
  std::vector<Entry> entries_;
  std::size_t replicas_each_ = 0;  ///< of a key
  std::vector<Copy> copies_;       ///< replicas_each_ for every entry
  std::size_t diverged_ = 0;
  Divergence divergence_;
  std::vector<Watch> watches_;
};

}  // namespace faultline
