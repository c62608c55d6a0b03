// Mutual exclusion: whether a store has granted a lock that another request still held. A request
// holds a lock until it sends the release, until it ends, or until the ttl runs out.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "models/serving/application/step.hpp"
#include "sim/model/registry.hpp"

namespace faultline::application {

inline constexpr EventKind lock_granted_twice =
    counter_metric("locks_granted_twice", {.headline = true, .better = MetricStyle::Better::less});

/// Gives the steps of one list their roles.
/// The last write to a hold's row releases it, unless that write makes the hold permanent.
void mark_locks(std::vector<Step>& steps);

/// The request that holds a lock owns this record.
struct LockHolder {
  std::string_view store;
  Key key;
  Time expires;
  bool has_released = false;
};

/// The locks that one service has taken at one store.
struct LockTally {
  bool may_lose = false;  ///< The store replicates asynchronously.
  std::size_t grants = 0;
  std::size_t granted_twice = 0;
  bool was_outlived = false;  ///< A request still worked after its lock had gone to another.
  bool deleted_late = false;  ///< A request deleted a lock after its own had expired.
  bool is_regional = false;   ///< Each region grants the lock by itself.
};

class Locks {
 public:
  LockTally& tally(std::string_view service, std::string_view store) {
    return tallies_[{service, store}];
  }
  /// Returns whether another request holds the lock too.
  bool grant(const std::shared_ptr<LockHolder>& holder, Time now, LockTally& tally);
  /// Adds a service's findings. A lock is a stock of one, so it also counts in `no_overselling`.
  void report(std::string_view service, CheckResult& no_overselling, MonitorReport& out) const;

 private:
  std::map<std::pair<std::string_view, Key>, std::vector<std::weak_ptr<LockHolder>>> holders_;
  std::map<std::pair<std::string_view, std::string_view>, LockTally> tallies_;
};

}  // namespace faultline::application
