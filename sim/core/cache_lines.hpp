// Allocates and prefetches memory in whole cache lines.
#pragma once

#include <cstddef>
#include <cstdint>

namespace faultline {

inline constexpr std::size_t cache_line = 64;
inline constexpr std::size_t huge_page = std::size_t{2} << 20U;

/// Call this before the memory is touched. It then takes one page fault instead of 512.
void prefer_huge_pages(void* memory, std::size_t size);
/// Memory that begins with a cache line. From the size of a huge page on it is backed by huge pages
/// where the system has them, so that random accesses do not miss the TLB as well as the cache.
void* allocate_lines(std::size_t size);
/// `size` must be the size that was allocated.
void release_lines(void* memory, std::size_t size) noexcept;

/// The first cache lines of an object, in one word. Only a hint: the object may be gone.
class CacheLines {
 public:
  CacheLines() = default;
  CacheLines(const void* object, std::size_t size)
      : word_((reinterpret_cast<std::uintptr_t>(object) & ~count_bits) | count_of(size)) {}

  void prefetch() const {
    const std::uintptr_t first = word_ & ~count_bits;
    const std::uintptr_t end = first + (word_ & count_bits) * cache_line;
    for (std::uintptr_t line = first; line < end; line += 2 * cache_line) {
      // NOLINTNEXTLINE(performance-no-int-to-ptr): the object may be gone, so no pointer is kept
      const auto* const pair = reinterpret_cast<const char*>(line);
      __builtin_prefetch(pair);
      __builtin_prefetch(pair + cache_line);
    }
    asm volatile("");  // g++ takes a function that only prefetches for one that does nothing
  }

 private:
  static constexpr std::uintptr_t count_bits = cache_line - 1;
  static constexpr std::size_t max_lines = 16;

  static constexpr std::uintptr_t count_of(std::size_t size) {
    return size < max_lines * cache_line ? (size + cache_line - 1) / cache_line : max_lines;
  }

  std::uintptr_t word_ = 0;  ///< the address of the first line, and in its low bits their number
};

}  // namespace faultline
