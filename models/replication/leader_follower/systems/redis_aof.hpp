// log_sync: blocking. Redis's main thread writes the append-only file before it answers.
#pragma once

#include <chrono>
#include <utility>

#include "models/replication/leader_follower/log_writer.hpp"

namespace faultline::leader_follower {

class AppendOnlyFile final : public LogWriter {
 public:
  AppendOnlyFile(const Part& part, Listener& listener, Storage* storage)
      : LogWriter(part, listener, storage, {.shipping = true, .server = true}) {}

  bool start_periodic_sync() override {
    spawn(flush_every_second());
    return true;
  }

 private:
  // Redis's appendfsync everysec.
  static constexpr Duration flush_period = std::chrono::seconds(1);
  /// While a sync runs, it keeps its writes in memory for up to this long.
  static constexpr Duration max_write_postponement = std::chrono::seconds(2);

  bool postpones_writes() const override { return context_.elapsed() < postpones_writes_until_; }

  /// Nothing waits for this sync, except a write that queues behind it at the disk.
  Task<> flush_every_second() {
    for (Position flushed = log().end();;) {
      co_await sleep(flush_period);
      if (std::exchange(flushed, log().end()) == log().end() && !durable_.unstable()) continue;
      postpones_writes_until_ = context_.elapsed() + max_write_postponement;
      co_await context_.sync(durable_);
      postpones_writes_until_ = {};
    }
  }

  Time postpones_writes_until_{};
};

}  // namespace faultline::leader_follower
