#include "sim/core/cache_lines.hpp"

#include <new>

#include <sys/mman.h>

namespace faultline {
namespace {

std::align_val_t alignment_for(std::size_t size) {
  return std::align_val_t{size < huge_page ? cache_line : huge_page};
}

}  // namespace

void* allocate_lines(std::size_t size) {
  void* const memory = ::operator new(size, alignment_for(size));
  // Advice only: a kernel without transparent huge pages refuses it, and the memory is as good.
  if (size >= huge_page) ::madvise(memory, size, MADV_HUGEPAGE);
  return memory;
}

void release_lines(void* memory, std::size_t size) noexcept {
  ::operator delete(memory, alignment_for(size));
}

}  // namespace faultline
