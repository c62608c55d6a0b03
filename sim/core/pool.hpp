// Memory for the many small objects of the event path: coroutine frames, packets, exchanges.
//
// Sizes are rounded up to cache lines, and what is released is given out again first, while it is
// still in the cache: a steady simulation allocates nothing. Single-threaded by design. Under
// AddressSanitizer every object comes from the system allocator, so that a use after free is seen.
#pragma once

#include <cstddef>
#include <new>
#include <utility>

#include "sim/core/cache_lines.hpp"

namespace faultline {

class Pool {
 public:
  [[gnu::always_inline]] static void* allocate(std::size_t size) {
    const std::size_t size_class = class_of(size);
    if (size_class >= classes || !pooled) return ::operator new(size);
    Free*& first = free_[size_class];
    if (first == nullptr) return cut(size_class * line);
    return std::exchange(first, first->next);
  }

  [[gnu::always_inline]] static void release(void* memory, std::size_t size) noexcept {
    const std::size_t size_class = class_of(size);
    if (size_class >= classes || !pooled) {
      ::operator delete(memory);
    } else {
      free_[size_class] = ::new (memory) Free{free_[size_class]};
    }
  }

 private:
#if defined(__SANITIZE_ADDRESS__)
  static constexpr bool pooled = false;
#elif defined(__has_feature)
#if __has_feature(address_sanitizer)
  static constexpr bool pooled = false;
#else
  static constexpr bool pooled = true;
#endif
#else
  static constexpr bool pooled = true;
#endif
  static constexpr std::size_t line = cache_line;
  static constexpr std::size_t classes = 64;
  static constexpr std::size_t small_piece = 64 * 1024;

  /// Lies in the memory that is free.
  struct Free {
    Free* next;
  };

  static constexpr std::size_t class_of(std::size_t size) { return (size + line - 1) / line; }
  /// New memory, from pieces that are never given back: small ones while the pool is small.
  [[gnu::noinline]] static void* cut(std::size_t size) {
    if (left_ < size) {
      const std::size_t piece = allocated_ < huge_page / 2 ? small_piece : huge_page;
      uncut_ = static_cast<std::byte*>(allocate_lines(piece));
      left_ = piece;
      allocated_ += piece;
    }
    left_ -= size;
    return std::exchange(uncut_, uncut_ + size);
  }

  static inline constinit Free* free_[classes] = {};
  static inline constinit std::byte* uncut_ = nullptr;
  static inline constinit std::size_t left_ = 0;
  static inline constinit std::size_t allocated_ = 0;
};

/// Gives a class's objects, and those of the classes derived from it, pooled memory.
struct Pooled {
  static void* operator new(std::size_t size) { return Pool::allocate(size); }
  static void operator delete(void* memory, std::size_t size) noexcept {
    Pool::release(memory, size);
  }
};

/// The pool as a standard allocator, for short vectors on the event path.
template <class T>
struct PoolAllocator {
  using value_type = T;
  PoolAllocator() = default;
  template <class U>
  PoolAllocator(const PoolAllocator<U>&) {}
  T* allocate(std::size_t count) { return static_cast<T*>(Pool::allocate(count * sizeof(T))); }
  void deallocate(T* memory, std::size_t count) noexcept {
    Pool::release(memory, count * sizeof(T));
  }
  friend bool operator==(PoolAllocator, PoolAllocator) { return true; }
};

}  // namespace faultline
