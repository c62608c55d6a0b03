// Keeps a node's backlog out of the host's CPU queue, so that late work can still be dropped.
#pragma once

#include <algorithm>

#include "sim/components/overload/command_threads.hpp"

namespace faultline::quorum {

class CpuQueue {
 public:
  /// Replicas go first: a real coordinator's threads wait for them, and take no new requests.
  enum class Role : std::uint8_t { replica, coordinator };

  explicit CpuQueue(Context& context) : context_(context) {}

  /// Runs `work` in its turn. False if that comes after `deadline`.
  Task<bool> run(Role role, Time deadline, Task<> work) {
    if (free_ > 0) {
      --free_;
    } else {
      ResourceQueue& queue = role == Role::replica ? replicas_ : coordinators_;
      co_await queue.wait_for_cpu(context_.endpoint());
    }
    const bool in_time = context_.elapsed() <= deadline;
    if (in_time) co_await std::move(work);
    if (!in_time) context_.emit(EventKind::request_expired);
    if (!replicas_.grant() && !coordinators_.grant()) ++free_;
    co_return in_time;
  }

 private:
  static constexpr int threads = 32;  ///< concurrent_reads and concurrent_writes

  Context& context_;
  int free_ = std::max(threads, context_.endpoint().machine().most_cores());
  ResourceQueue replicas_;
  ResourceQueue coordinators_;
};

}  // namespace faultline::quorum
