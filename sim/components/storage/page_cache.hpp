// The memory in front of a disk: pages that were read or changed lately. What is changed here is
// written back later, many changes of a page at once if they come soon enough.
//
// Writing back begins when a twentieth of the cache is changed, the oldest change first; at a fifth
// whoever wants to change more has to wait. (WiredTiger's eviction_dirty_target and
// eviction_dirty_trigger are these by default.) A changed page that has to make room is written,
// too.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <memory>
#include <utility>

#include "sim/components/eviction/policy.hpp"
#include "sim/core/flat_map.hpp"
#include "sim/core/random.hpp"

namespace faultline {

class PageCache {
 public:
  using Page = std::uint64_t;

  /// Precondition: pages > 0.
  PageCache(std::uint64_t pages, Eviction eviction) : pages_(pages), eviction_(eviction) {
    forget();
  }

  /// Looks a page up; true if it was here. Else it is read, and here from now on.
  bool use(Page page) {
    if (policy_->touch(page)) return true;
    for (const Evicted& victim : policy_->insert(page, 1)) {
      if (changed_.erase(victim.key) > 0) ++evicted_;
    }
    return false;
  }
  /// A page that was just used is no longer what it is on the disk.
  void change(Page page) {
    if (!policy_->holds(page)) {
      ++evicted_;  // some policies do not keep what is new
    } else if (changed_.try_emplace(page, changes_).second) {
      order_.emplace_back(page, changes_++);
      if (order_.size() > 2 * changed_.size() + 64) {
        std::erase_if(order_, [this](const auto& change) { return !is_due(change); });
      }
    }
  }

  /// Whether there is a page that should be written now.
  bool owes() const { return evicted_ > 0 || changed_.size() > pages_ / 20; }
  /// Takes it as written. Precondition: owes().
  void write_one() {
    if (evicted_ > 0) {
      --evicted_;
      return;
    }
    while (!is_due(order_.front())) order_.pop_front();
    changed_.erase(order_.front().first);
    order_.pop_front();
  }
  /// Whether nobody should change more pages before some are written.
  bool crowded() const {
    return evicted_ + changed_.size() > std::max<std::uint64_t>(1, pages_ / 5);
  }

  /// The memory is lost. What was changed is made again from the log, and has yet to be written.
  void forget() {
    policy_ = make_eviction_policy(eviction_, pages_, RandomStream(0, "pages"));
    evicted_ += changed_.size();
    changed_.clear();
    order_.clear();
  }

 private:
  using Change = std::pair<Page, std::uint64_t>;

  /// Else the page was evicted after this change.
  bool is_due(const Change& change) const {
    const auto place = changed_.find(change.first);
    return place != changed_.end() && place->second == change.second;
  }

  std::uint64_t pages_;
  Eviction eviction_;
  std::unique_ptr<EvictionPolicy> policy_;
  FlatMap<Page, std::uint64_t> changed_;  ///< with the number of the first change
  std::deque<Change> order_;              ///< these, and some that are gone
  std::uint64_t changes_ = 0;
  std::uint64_t evicted_ = 0;  ///< changed pages that are gone, and not yet written
};

}  // namespace faultline
