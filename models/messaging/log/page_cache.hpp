// The way of a broker's appends to its disk. They go into the page cache, which the operating
// system writes back in the background; writers wait only while too much of it is dirty. With fsync
// they wait for the disk, several at once.
#pragma once

#include <algorithm>

#include "models/messaging/log/settings.hpp"
#include "models/messaging/records/signal.hpp"
#include "sim/components/replication/write_back.hpp"

namespace faultline::commit_log {

class PageCache {
 public:
  PageCache(Context& context, DurableState& disk, const Parameters& parameters)
      : context_(context),
        disk_(disk),
        parameters_(parameters),
        synced_(context, disk, Durability::fsync),
        written_(context.endpoint()) {}

  /// Counts appended bytes. True if the writer has to wait for settle() before it relies on them.
  bool add(Bytes size) {
    dirty_ += size;
    if (syncs()) return true;
    if (!writing_ && dirty_ >= chunk()) context_.spawn(write_back());
    return dirty_ > parameters_.dirty_limit;
  }
  Task<> settle() {
    if (syncs()) co_await flush();
    while (!syncs() && dirty_ > parameters_.dirty_limit) co_await written_.wait();
  }
  /// Makes all appends so far survive a power loss.
  Task<> flush() {
    co_await synced_.keep(std::exchange(dirty_, 0));
    written_.notify();
  }
  Task<> flush_periodically() {
    for (;;) {
      co_await context_.sleep(parameters_.flush_interval);
      if (dirty_ > 0 || disk_.unstable()) co_await flush();
    }
  }
  bool syncs() const { return parameters_.durability == Durability::fsync; }

 private:
  Bytes chunk() const { return std::min(parameters_.dirty_limit, Bytes{1} << 20U); }

  Task<> write_back() {
    writing_ = true;
    while (dirty_ >= chunk()) {
      co_await context_.disk_write(chunk());
      dirty_ -= std::min(dirty_, chunk());
      written_.notify();
    }
    writing_ = false;
  }

  Context& context_;
  DurableState& disk_;
  const Parameters& parameters_;
  WriteBack synced_;
  messaging::Signal written_;
  Bytes dirty_ = 0;
  bool writing_ = false;
};

}  // namespace faultline::commit_log
