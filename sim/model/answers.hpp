// The replies that an exchange has received. The reply to a single request lies in the list itself.
#pragma once

#include <cstdint>
#include <new>
#include <utility>

#include "sim/core/pool.hpp"
#include "sim/model/observer.hpp"

namespace faultline {

template <class Reply>
struct Answer {
  EndpointId from;
  Reply reply;
};

namespace detail {

/// Each of a hundred types of reply has its own, and GCC 16's std::span and <memory> are slow to
/// instantiate. So this uses pointers and loops.
template <class Reply>
class AnswerList {
 public:
  AnswerList() { items_ = &only_; }
  AnswerList(const AnswerList&) = delete;
  AnswerList& operator=(const AnswerList&) = delete;
  ~AnswerList() { destroy(); }

  std::size_t size() const { return size_; }
  const Answer<Reply>* begin() const { return items_; }
  const Answer<Reply>* end() const { return items_ + size_; }
  Answer<Reply>& front() { return *items_; }

  /// `expected`: how many there can be in all, this one included.
  void add(EndpointId from, Reply&& reply, std::uint32_t expected) {
    if (capacity_ < expected) reserve(expected);
    ::new (items_ + size_++) Answer<Reply>{from, std::move(reply)};
  }

 private:
  [[gnu::noinline]] void reserve(std::uint32_t capacity) {
    Answer<Reply>* const larger = PoolAllocator<Answer<Reply>>().allocate(capacity);
    for (std::uint32_t i = 0; i < size_; ++i)
      ::new (larger + i) Answer<Reply>(std::move(items_[i]));
    destroy();
    items_ = larger;
    capacity_ = capacity;
  }
  void destroy() {
    for (std::uint32_t i = 0; i < size_; ++i) items_[i].~Answer();
    if (capacity_ > 1) PoolAllocator<Answer<Reply>>().deallocate(items_, capacity_);
  }

  Answer<Reply>* items_;
  std::uint32_t size_ = 0;
  std::uint32_t capacity_ = 1;
  union {
    Answer<Reply> only_;
  };
};

}  // namespace detail
}  // namespace faultline
