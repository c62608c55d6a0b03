// The threads on which a server spends its CPU time. With one, as in Redis, further cores are idle.
#pragma once

#include <cstdint>
#include <list>
#include <optional>

#include "sim/core/parameters.hpp"
#include "sim/model/context.hpp"

namespace faultline {

/// Requests that wait for a resource, first come first served.
class ResourceQueue {
 public:
  /// Awaits a call of grant().
  class Place {
   public:
    Place(ResourceQueue& queue, Endpoint& endpoint, Resource& resource)
        : queue_(queue), endpoint_(endpoint), resource_(&resource), waiter_(endpoint) {}
    Place(ResourceQueue& queue, Endpoint& endpoint)
        : queue_(queue), endpoint_(endpoint), waiter_(endpoint) {}
    bool await_ready() const { return false; }
    template <class Promise>
    void await_suspend(std::coroutine_handle<Promise> waiting) {
      waiter_.suspend(waiting);
      if (resource_ != nullptr) {
        wait_ = resource_->wait();
      } else {
        waiter_.charge_to(resources::cpu);
      }
      since_ = endpoint_.queue().now();
      queue_.waiters_.push_back(&waiter_);
    }
    void await_resume() {
      wait_ = {};
      if (MessageObserver* const tracer = endpoint_.world().tracer) {
        tracer->worked(waiter_.cause(), endpoint_.queue().now() - since_, Duration::zero());
      }
    }

   private:
    ResourceQueue& queue_;
    Endpoint& endpoint_;
    Resource* resource_ = nullptr;
    Waiter waiter_;
    ResourceWait wait_;
    Time since_{};
  };

  /// Only a crash may destroy a task that waits here, and it destroys the queue too.
  Place wait(Endpoint& endpoint, Resource& resource) { return {*this, endpoint, resource}; }
  /// Like wait(), but the wait is charged to the host's CPU.
  Place wait_for_cpu(Endpoint& endpoint) { return {*this, endpoint}; }

  /// Hands the resource to the first request, which resumes in an event of its own, so that a long
  /// queue never recurses. False if none waits.
  bool grant() {
    if (waiters_.empty()) return false;
    waiters_.front()->arm(Duration::zero());
    waiters_.pop_front();
    return true;
  }

 private:
  std::list<Waiter*, PoolAllocator<Waiter*>>
      waiters_;  ///< an empty deque would allocate, and there is a queue per row
};

class CommandThreads {
 public:
  /// `threads`: none for as many as there are requests.
  CommandThreads(Context& context, std::optional<std::int64_t> threads);
  CommandThreads(const CommandThreads&) = delete;
  CommandThreads& operator=(const CommandThreads&) = delete;
  ~CommandThreads();

  bool limited() const { return resource_.has_value(); }
  /// Waits for a thread, and then occupies it and a core for `work`.
  Task<> compute(Duration work);

 private:
  void set_busy(std::int64_t busy);

  Context& context_;
  std::int64_t threads_;
  std::int64_t busy_ = 0;
  std::optional<Resource> resource_;
  ResourceQueue queue_;
};

template <class P>
Parameter<P> command_threads_parameter(std::optional<std::int64_t> P::*member) {
  return integer("threads", member,
                 "threads that execute requests, and so the most cores that a node uses (Redis: "
                 "1); no limit by default")
      .between(1, 1'000'000);
}

}  // namespace faultline
