#include "sim/core/frame_check.hpp"

#include <cstdio>
#include <cstdlib>

namespace faultline::detail {

[[gnu::noinline]] void FrameCheck::warn() noexcept { asm volatile(""); }  // keeps its calls

void FrameCheck::fail(const char* coroutine, const char* file) noexcept {
  std::fprintf(stderr,
               "faultline: %s: g++ has miscompiled the coroutine %s(), which has co_await in a "
               "condition and no local variable. Store the result first: "
               "const auto result = co_await ...; if (result) ...\n",
               file, coroutine);
  std::_Exit(2);
}

}  // namespace faultline::detail
