// A queue in one piece of memory, and none while nothing was ever in it: of the connections that a
// run has, most are idle, and std::deque takes half a kilobyte for nothing.
#pragma once

#include <cstddef>
#include <utility>
#include <vector>

namespace faultline {

template <class T>
class Fifo {
 public:
  bool empty() const { return head_ == items_.size(); }
  std::size_t size() const { return items_.size() - head_; }
  T& operator[](std::size_t position) { return items_[head_ + position]; }
  T& front() { return items_[head_]; }

  void push(T item) { items_.push_back(std::move(item)); }
  T pop() {
    T first = std::move(items_[head_++]);
    if (head_ == items_.size()) {
      clear();
    } else if (head_ >= 64 && head_ * 2 >= items_.size()) {
      items_.erase(items_.begin(), items_.begin() + static_cast<std::ptrdiff_t>(head_));
      head_ = 0;
    }
    return first;
  }
  void clear() {
    items_.clear();
    head_ = 0;
  }

 private:
  std::vector<T> items_;
  std::size_t head_ = 0;
};

}  // namespace faultline
