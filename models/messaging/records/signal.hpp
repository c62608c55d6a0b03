// A condition variable for the tasks of one endpoint.
//
//   while (queue.empty()) co_await arrived.wait();       // or wait(timeout)
//   ...
//   arrived.notify();
#pragma once

#include <algorithm>
#include <coroutine>
#include <optional>
#include <vector>

#include "sim/model/endpoint.hpp"

namespace faultline::messaging {

/// It must outlive those who wait for it.
class Signal {
  class Wait;

 public:
  explicit Signal(Endpoint& endpoint) : endpoint_(&endpoint) {}

  /// Resumes with true if notified, with false after `timeout`.
  Wait wait(std::optional<Duration> timeout = std::nullopt) { return {*this, timeout}; }
  /// All who wait now resume in this instant, but not within this call.
  void notify() {
    for (Wait* wait : waiting_) {
      wait->notified_ = true;
      wait->waiter_.disarm();
      wait->waiter_.arm(Duration::zero());
    }
    waiting_.clear();
  }

 private:
  class Wait {
   public:
    Wait(Signal& signal, std::optional<Duration> timeout)
        : signal_(signal), waiter_(*signal.endpoint_), timeout_(timeout) {}
    Wait(const Wait&) = delete;
    Wait& operator=(const Wait&) = delete;
    ~Wait() {
      if (!notified_) std::erase(signal_.waiting_, this);
    }
    bool await_ready() const { return false; }
    void await_suspend(std::coroutine_handle<> waiting) {
      waiter_.waiting = waiting;
      signal_.waiting_.push_back(this);
      if (timeout_) waiter_.arm_timeout(std::max(*timeout_, Duration::zero()));
    }
    bool await_resume() const { return notified_; }

   private:
    friend class Signal;
    Signal& signal_;
    Waiter waiter_;
    std::optional<Duration> timeout_;
    bool notified_ = false;
  };

  Endpoint* endpoint_;
  std::vector<Wait*> waiting_;
};

}  // namespace faultline::messaging
