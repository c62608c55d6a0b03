// The time that etcd's backend, a bbolt file, costs a server. What was applied is committed in
// batches, and during a commit the server applies and reads nothing. Since no client can look at
// the state machine meanwhile, it is enough to hold back the answers.
#pragma once

#include <algorithm>
#include <cassert>
#include <utility>

#include "models/replication/raft/systems.hpp"

namespace faultline::raft::etcd {

class BoltBackend final : public Backend {
 public:
  explicit BoltBackend(const ServerContext& server)
      : context_(server.context), parameters_(server.parameters) {}

  void put(Bytes size) override {
    dirty_bytes_ = std::max(dirty_bytes_, page) + size;
    if (!batching_) context_.spawn(commit_batches());
  }

  /// Waits for the end of a commit in progress. False if the deadline comes first.
  Task<bool> unlocked(Time deadline) override {
    if (!committing_) co_return true;
    co_return co_await waiting_.until(context_.endpoint(), 0, deadline - context_.elapsed());
  }

  /// Every answer comes from the backend of the server that the client has asked.
  Task<Response> serve(Task<Response> protocol, bool reads) override {
    const Time deadline = context_.elapsed() + (reads ? longest_stall : parameters_.timeout);
    const Response response = co_await protocol;
    if (!response.accepted()) co_return response;
    const bool in_time = co_await unlocked(deadline);
    co_return in_time ? response : undecided(Error::timeout);
  }

  Obstacle obstacle(const Inquiry& inquiry) const override {
    static constexpr ObstacleKind stalled_backend{
        "disk_stall",
        "{clients} kept sending requests to {node}, which "
        "was stalled by a slow fsync of its backend"};
    if (!committing_ || !inquiry.is_slow_sync(context_.self())) return {};
    return {.kind = &stalled_backend, .node = context_.self()};
  }

 private:
  static constexpr Bytes page = 4096;

  /// etcd's timer restarts at the end of each commit, and also runs while there is nothing to do.
  Task<> commit_batches() {
    assert(!batching_ && !committing_ && interval_ > Duration::zero());
    batching_ = true;
    while (dirty_bytes_ > 0) {
      co_await context_.sleep(interval_ - (context_.elapsed() - commit_ended_) % interval_);
      committing_ = true;
      co_await context_.overlapping_sync(std::exchange(dirty_bytes_, 0));
      co_await context_.overlapping_sync(page);  // the meta page, which points to the new data
      committing_ = false;
      commit_ended_ = context_.elapsed();
      waiting_.reached(0);
    }
    batching_ = false;
  }

  Context& context_;
  const Parameters& parameters_;
  const Duration interval_ = parameters_.backend_batch_interval;
  Bytes dirty_bytes_ = 0;
  bool batching_ = false;  ///< commit_batches() runs
  bool committing_ = false;
  Time commit_ended_ = context_.elapsed();
  WaitingLine<int> waiting_;
};

}  // namespace faultline::raft::etcd
