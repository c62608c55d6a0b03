// What one node has used of its host and of its thread pool. Results derive utilisation from it.
#pragma once

#include <algorithm>
#include <cstdint>

#include "sim/core/time.hpp"

namespace faultline {

/// Totals since the start of the run. Jobs on cores and disks count when they end.
struct ResourceUse {
  Duration cpu{0};
  Duration disk{0};
  Duration sync{0};  ///< the part of `disk` that went into syncs
  double busy_thread_seconds = 0;
  double thread_seconds = 0;  ///< busy or idle; 0 if the node has no thread pool
};

/// Context fills it in for cores and disks. A model with a thread pool calls set_threads().
class ResourceMeter {
 public:
  /// From `now` on, `busy` of the pool's `size` threads are in use.
  void set_threads(Time now, std::int64_t busy, std::int64_t size) {
    add_thread_time(use_, now);
    since_ = now;
    busy_ = std::min(busy, size);
    size_ = size;
  }
  void add_cpu(Duration busy) { use_.cpu += busy; }
  void add_disk(Duration busy) { use_.disk += busy; }
  void add_sync(Duration busy) {
    use_.disk += busy;
    use_.sync += busy;
  }

  ResourceUse use(Time now) const {
    ResourceUse total = use_;
    add_thread_time(total, now);
    return total;
  }

 private:
  void add_thread_time(ResourceUse& total, Time now) const {
    total.busy_thread_seconds += seconds(now - since_) * static_cast<double>(busy_);
    total.thread_seconds += seconds(now - since_) * static_cast<double>(size_);
  }

  ResourceUse use_;
  Time since_{};
  std::int64_t busy_ = 0;
  std::int64_t size_ = 0;
};

}  // namespace faultline
