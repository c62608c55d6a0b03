// Several tasks side by side, and the wait for all of them.
//
//   std::vector<Task<Response>> calls;
//   ...
//   const std::vector<Response> answers = co_await together(endpoint, std::move(calls));
#pragma once

#include <coroutine>
#include <cstddef>
#include <memory>
#include <utility>
#include <vector>

#include "sim/core/task.hpp"
#include "sim/model/endpoint.hpp"

namespace faultline {

/// Runs all at once; their results, in their order.
template <class T>
class Together {
 public:
  Together(Endpoint& endpoint, std::vector<Task<T>> tasks)
      : waiter_(endpoint), progress_(std::make_shared<Progress>()) {
    progress_->results.resize(tasks.size());
    progress_->left = tasks.size();
    for (std::size_t i = 0; i < tasks.size(); ++i) {
      endpoint.tasks().spawn(std::move(tasks[i]), *new Part(progress_, i));
    }
  }
  Together(const Together&) = delete;
  Together& operator=(const Together&) = delete;
  ~Together() { progress_->waiter = nullptr; }

  bool await_ready() const { return progress_->left == 0; }
  void await_suspend(std::coroutine_handle<> waiting) {
    waiter_.waiting = waiting;
    progress_->waiter = &waiter_;
  }
  std::vector<T> await_resume() { return std::move(progress_->results); }

 private:
  struct Progress {
    std::vector<T> results;
    std::size_t left = 0;
    Waiter* waiter = nullptr;
  };
  /// Outlives whoever waits, since a crash destroys tasks one after the other.
  class Part final : public Completion<T> {
   public:
    Part(std::shared_ptr<Progress> progress, std::size_t place)
        : progress_(std::move(progress)), place_(place) {}
    void completed(T* result) override {
      const std::shared_ptr<Progress> progress = std::move(progress_);
      progress->results[place_] = std::move(*result);
      delete this;
      if (--progress->left == 0 && progress->waiter != nullptr) progress->waiter->wake();
    }
    void abandoned() override { delete this; }

   private:
    std::shared_ptr<Progress> progress_;
    std::size_t place_;
  };

  Waiter waiter_;
  std::shared_ptr<Progress> progress_;
};

template <class T>
Together<T> together(Endpoint& endpoint, std::vector<Task<T>> tasks) {
  return {endpoint, std::move(tasks)};
}

}  // namespace faultline
