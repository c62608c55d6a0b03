// What is shared between copies and never changed: std::shared_ptr<const T> in one word, in pooled
// memory, and counted without locks. As the simulation itself, for one thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <utility>

#include "sim/core/pool.hpp"

namespace faultline {

template <class T>
class Shared {
 public:
  Shared() = default;
  Shared(std::nullptr_t) {}
  template <class... Arguments>
  static Shared make(Arguments&&... arguments) {
    Shared made;
    made.counted_ = new Counted{{}, T(std::forward<Arguments>(arguments)...), 1};
    return made;
  }
  Shared(const Shared& other) : counted_(other.counted_) {
    if (counted_ != nullptr) ++counted_->references;
  }
  Shared(Shared&& other) noexcept : counted_(std::exchange(other.counted_, nullptr)) {}
  Shared& operator=(Shared other) noexcept {
    std::swap(counted_, other.counted_);
    return *this;
  }
  [[gnu::always_inline]] ~Shared() {
    if (counted_ != nullptr) release(counted_);
  }

  const T* get() const { return counted_ == nullptr ? nullptr : &counted_->value; }
  const T& operator*() const { return counted_->value; }
  const T* operator->() const { return &counted_->value; }
  explicit operator bool() const { return counted_ != nullptr; }
  /// Whether both are the same one.
  friend bool operator==(const Shared&, const Shared&) = default;

 private:
  struct Counted : Pooled {
    T value;
    std::uint32_t references;
  };
  /// Not inline: most that are destroyed are null, and every message has several.
  [[gnu::noinline]] static void release(Counted* counted) noexcept {
    if (--counted->references == 0) delete counted;
  }

  Counted* counted_ = nullptr;
};

}  // namespace faultline
