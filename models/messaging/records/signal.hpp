// A condition variable for the tasks of one endpoint.
//
//   while (queue.empty()) co_await arrived.wait();       // or wait(timeout)
//   ...
//   arrived.notify();
#pragma once

#include <algorithm>
#include <coroutine>
#include <optional>
#include <utility>

#include "sim/model/endpoint.hpp"

namespace faultline::messaging {

/// It must outlive the tasks that wait for it.
class Signal {
  class Wait;

 public:
  explicit Signal(Endpoint& endpoint) : endpoint_(&endpoint) {}

  /// Resumes with true if notified, with false after `timeout`.
  Wait wait(std::optional<Duration> timeout = std::nullopt) { return {*this, timeout}; }
  /// All waiting tasks resume in this instant, but not within this call.
  void notify() {
    for (Wait* wait = std::exchange(first_, nullptr); wait != nullptr; wait = wait->next_) {
      wait->notified_ = true;
      wait->waiter_.disarm();
      wait->waiter_.arm(Duration::zero());
    }
  }

 private:
  class Wait {
   public:
    Wait(Signal& signal, std::optional<Duration> timeout)
        : signal_(signal), waiter_(*signal.endpoint_), timeout_(timeout) {}
    Wait(const Wait&) = delete;
    Wait& operator=(const Wait&) = delete;
    ~Wait() {
      if (!notified_) signal_.remove(*this);
    }
    bool await_ready() const { return false; }
    void await_suspend(std::coroutine_handle<> waiting) {
      waiter_.waiting = waiting;
      (signal_.first_ == nullptr ? signal_.first_ : signal_.last_->next_) = this;
      signal_.last_ = this;
      if (timeout_) waiter_.arm_timeout(std::max(*timeout_, Duration::zero()));
    }
    bool await_resume() const { return notified_; }

   private:
    friend class Signal;
    Signal& signal_;
    Waiter waiter_;
    std::optional<Duration> timeout_;
    Wait* next_ = nullptr;
    bool notified_ = false;
  };

  void remove(const Wait& wait) {
    Wait* before = nullptr;
    for (Wait* each = first_; each != &wait; each = each->next_) {
      if (each == nullptr) return;
      before = each;
    }
    (before == nullptr ? first_ : before->next_) = wait.next_;
    if (last_ == &wait) last_ = before;
  }

  Endpoint* endpoint_;
  Wait* first_ = nullptr;  ///< The waits form a list in order of arrival.
  Wait* last_ = nullptr;   ///< valid if there is a first
};

}  // namespace faultline::messaging
