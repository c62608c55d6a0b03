// Detects coroutines that g++ 12 has miscompiled.
//
// For a co_await in the condition of an if, while, for or switch, g++ adds a hidden variable to the
// coroutine's frame. If the coroutine has no local variable, g++ 12 puts it at the frame's start,
// where the handle expects the function that resumes it. The handle then differs from the frame.
#pragma once

#include <cstddef>
#include <cstdint>

namespace faultline::detail {

class FrameCheck {
 public:
#if defined(__clang__)  // it has no such bug, and may not allocate a frame at all
  static void* allocated(void* frame) { return frame; }
  static void verify(const void*, const char*, const char*) {}
#else
  /// Returns `frame`, which the next verify() refers to.
  [[gnu::always_inline]] static void* allocated(void* frame) {
    return newest_ = __builtin_assume_aligned(frame, alignment);
  }

  /// Ends the process with the remedy if `handle` is not that frame. From -O1 on, the compiler
  /// also warns, since it can tell from the alignment: this finds coroutines that no test runs.
  [[gnu::always_inline]] static void verify(const void* handle, const char* coroutine,
                                            const char* file) {
    const bool misaligned = reinterpret_cast<std::uintptr_t>(handle) % alignment != 0;
    if (__builtin_constant_p(misaligned) && misaligned) warn();
    if (handle != newest_) fail(coroutine, file);
  }
#endif

 private:
  // Every program defines these two, since g++ may build its plug-ins.
  [[gnu::warning("g++ miscompiles this coroutine: move co_await out of the condition")]]  //
  static void
  warn() noexcept;
  [[noreturn, gnu::cold]] static void fail(const char* coroutine, const char* file) noexcept;

  static constexpr std::size_t alignment = __STDCPP_DEFAULT_NEW_ALIGNMENT__;
  static inline constinit void* newest_ = nullptr;
};

}  // namespace faultline::detail
