// Shared memory between a process and its forked children.
#pragma once

#include <new>

#include <sys/mman.h>

namespace faultline {

/// A value that this process shares with those that it starts afterwards.
template <class T>
class AmongProcesses {
 public:
  AmongProcesses() {
    void* memory =
        mmap(nullptr, sizeof(T), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (memory == MAP_FAILED) throw std::bad_alloc();
    value_ = new (memory) T();
  }
  ~AmongProcesses() { munmap(value_, sizeof(T)); }
  AmongProcesses(const AmongProcesses&) = delete;
  AmongProcesses& operator=(const AmongProcesses&) = delete;
  T& operator*() const { return *value_; }

 private:
  T* value_;
};

}  // namespace faultline
