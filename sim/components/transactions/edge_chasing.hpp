// Deadlocks across machines, found by those who wait: *edge chasing* (Chandy, Misra and Haas,
// "Distributed deadlock detection", ACM TOCS 1(2), 1983).
//
// Nobody sees the whole graph of who waits for whom. Whoever begins to wait sends a *probe* to
// where those in its way may be waiting themselves; from there it goes on to those in their way. If
// it comes back to whom it began with, these wait in a circle. Of them the last to begin closed the
// circle, and its probe finds all the others waiting.
//
// Only who has a lock is in the way, not who stands in line for it: else each in a line would send
// probes through all before it, and a line of hundreds would fill the network. So a circle can also
// be closed by whoever gets a lock that others still want, while it waits elsewhere. It sends a
// probe, too, and none is missed.
//
// The youngest in the circle is to give up, whoever finds it: several may at once, and to abort one
// is enough.
//
//   EdgeChasing<Transaction> edges;                              // one at each lock table
//   for (const auto& probe : edges.begin(transaction, locks, self)) ...   // it has begun to wait
//   const auto probe = edges.after(transaction, self);   // it has got what others still wait for
//   const auto trace = edges.follow(probe, locks, self);         // one that has come
//   for (const auto& probe : trace.onward) ...                   // to wherever probe.next may wait
//   if (trace.circle) ...                    // trace.circle->youngest gives up, at circle->place
//   edges.ended(transaction);                                    // it waits no longer
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/components/transactions/lock_table.hpp"
#include "sim/model/observer.hpp"

namespace faultline {

template <class Owner>
struct Probe {
  static constexpr std::string_view name = "probe";
  using Reply = void;

  Owner first{};             ///< with whom it began
  EndpointId origin{};       ///< and where
  std::uint32_t number = 0;  ///< among the probes from there
  Owner next{};              ///< stands in the way of `first`, or of somebody who does
  Owner youngest{};          ///< of those that it has found waiting
  EndpointId place{};        ///< where that one waits
};

/// `Owner` is ordered by age: the older is the lesser.
template <class Owner>
class EdgeChasing {
 public:
  struct Trace {
    std::vector<Probe<Owner>> onward{};
    std::optional<Probe<Owner>> circle{};
  };

  std::vector<Probe<Owner>> begin(const Owner& owner, const LockTable<Owner>& locks,
                                  EndpointId here) {
    return follow(after(owner, here), locks, here).onward;
  }
  /// A new probe, for wherever `owner` may wait.
  Probe<Owner> after(const Owner& owner, EndpointId here) {
    return {owner, here, ++begun_, owner, owner, here};
  }

  /// It may wait here for several, and be asked for the same reason by several: once is enough.
  Trace follow(Probe<Owner> probe, const LockTable<Owner>& locks, EndpointId here) {
    Trace trace;
    const std::vector<Owner> in_the_way = locks.in_the_way_of(probe.next);
    if (in_the_way.empty()) return trace;
    if (!passed_[probe.next].emplace(probe.origin, probe.number).second) return trace;
    if (!(probe.next < probe.youngest)) {
      probe.youngest = probe.next;
      probe.place = here;
    }
    for (const Owner& other : in_the_way) {
      probe.next = other;
      if (other == probe.first) {
        trace.circle = probe;
      } else {
        trace.onward.push_back(probe);
      }
    }
    return trace;
  }

  void ended(const Owner& owner) { passed_.erase(owner); }

 private:
  std::uint32_t begun_ = 0;
  /// By who waits: the probes that have come by, until it waits no longer.
  std::map<Owner, std::set<std::pair<EndpointId, std::uint32_t>>> passed_;
};

}  // namespace faultline
