// A node's pool of connections to one upstream (HikariCP, SQLAlchemy's QueuePool). By Little's law,
// n connections that are each held for T carry at most n / T requests a second. Requests wait for
// one in order of arrival.
#pragma once

#include <algorithm>
#include <cstdint>

#include "sim/components/replication/waiting.hpp"
#include "sim/core/task.hpp"
#include "sim/model/resource.hpp"
#include "sim/model/resource_hold.hpp"

namespace faultline {

inline constexpr ResourceKind store_pool{"connection_pool", "connection pool", resources::pool,
                                         "pool_size"};
inline constexpr ResourceKind named_pool{store_pool.name, store_pool.noun, resources::pool,
                                         "pools"};
inline constexpr ResourceKind pool_hold = hold_of(store_pool);

struct PoolSettings {
  std::int64_t size = 0;
  const ResourceKind* kind = &store_pool;
};

class ConnectionPool {
 public:
  /// `peer`: a node of the upstream.
  ConnectionPool(Endpoint& owner, const PoolSettings& settings, EndpointId peer)
      : owner_(owner),
        peer_(peer),
        size_(settings.size),
        resource_(owner, *settings.kind, static_cast<double>(settings.size), peer) {}

  bool try_acquire() {
    if (in_use_ >= size_) return false;
    ++in_use_;
    report_use();
    return true;
  }

  /// False if no connection became free within `timeout`.
  Task<bool> acquire(Duration timeout) {
    bool acquired = try_acquire();
    if (!acquired && timeout > Duration::zero()) {
      const ResourceWait waiting = resource_.wait();
      acquired = co_await waiters_.until(owner_, 0, timeout);
    }
    if (!acquired) resource_.refuse();
    co_return acquired;
  }

  /// Tells the tracer that the current request holds a connection from now on. For release().
  std::uint32_t begin_hold() {
    const World& world = owner_.world();
    if (world.tracer == nullptr || world.cause.none()) return 0;
    return world.tracer->begin_wait(world.cause, {&pool_hold, owner_.id(), peer_});
  }

  /// Not in a destructor: a crash must not hand the connection to a task that is being destroyed.
  void release(std::uint32_t hold) {
    if (hold != 0) owner_.world().tracer->end_wait(hold, Duration::zero());
    // A waiter is resumed at once, and may give the connection back at once: loop, do not recurse.
    if (++returned_ > 1) return;
    for (; returned_ > 0; --returned_) {
      if (in_use_ > size_ || !waiters_.wake_first()) --in_use_;
    }
    report_use();
  }

  /// New connections go to the requests that wait. Those beyond a smaller size close on release.
  void resize(std::int64_t size) {
    size_ = size;
    resource_.set_capacity(static_cast<double>(size));
    while (in_use_ < size_ && !waiters_.empty()) {
      ++in_use_;
      waiters_.wake_first();
    }
    report_use();
  }

 private:
  void report_use() { resource_.set_in_use(static_cast<double>(std::min(in_use_, size_))); }

  Endpoint& owner_;
  EndpointId peer_;
  std::int64_t size_;
  std::int64_t returned_ = 0;  ///< These are not yet handed on.
  std::int64_t in_use_ = 0;
  WaitingLine<int> waiters_;
  Resource resource_;
};

}  // namespace faultline
