#include "sim/core/cache_lines.hpp"

#include <memory>
#include <new>

#include <sys/mman.h>

namespace faultline {
namespace {

std::align_val_t alignment_for(std::size_t size) {
  return std::align_val_t{size < huge_page ? cache_line : huge_page};
}

}  // namespace

void prefer_huge_pages(void* memory, std::size_t size) {
  if (std::align(huge_page, huge_page, memory, size) == nullptr) return;
  // Advice only: a kernel without transparent huge pages refuses it, and the memory is as good.
  ::madvise(memory, size, MADV_HUGEPAGE);
}

void* allocate_lines(std::size_t size) {
  void* const memory = ::operator new(size, alignment_for(size));
  prefer_huge_pages(memory, size);
  return memory;
}

void release_lines(void* memory, std::size_t size) noexcept {
  ::operator delete(memory, alignment_for(size));
}

}  // namespace faultline
