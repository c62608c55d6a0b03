// The replies that an exchange has received. The reply to a single request lies in the list itself.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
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

template <class Reply>
class AnswerList {
 public:
  AnswerList() { items_ = &only_; }
  AnswerList(const AnswerList&) = delete;
  AnswerList& operator=(const AnswerList&) = delete;
  ~AnswerList() { destroy(); }

  std::size_t size() const { return size_; }
  std::span<const Answer<Reply>> all() const { return {items_, size_}; }
  Answer<Reply>& front() { return *items_; }

  /// `expected`: how many there can be in all, this one included.
  void add(EndpointId from, Reply&& reply, std::uint32_t expected) {
    if (capacity_ < expected) reserve(expected);
    ::new (items_ + size_++) Answer<Reply>{from, std::move(reply)};
  }

 private:
  [[gnu::noinline]] void reserve(std::uint32_t capacity) {
    Answer<Reply>* const larger = PoolAllocator<Answer<Reply>>().allocate(capacity);
    std::uninitialized_move_n(items_, size_, larger);
    destroy();
    items_ = larger;
    capacity_ = capacity;
  }
  void destroy() {
    std::destroy_n(items_, size_);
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
