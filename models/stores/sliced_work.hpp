// Long jobs that share cores and the disk with short ones.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>

#include "sim/model/context.hpp"

namespace faultline::stores {

/// Spends `cpu` on one core and moves `disk` bytes, in slices: hosts serve jobs first come first
/// served, where an operating system would preempt a long one. False if `deadline` cut it short.
inline Task<bool> sliced_work(Context& context, Duration cpu, Bytes disk, Time deadline = never) {
  constexpr Duration cpu_slice = std::chrono::milliseconds(10);
  constexpr Bytes disk_slice = 1'000'000;
  const auto disk_slices = static_cast<std::int64_t>(disk / disk_slice);
  for (std::int64_t left = 1 + std::max(cpu / cpu_slice, disk_slices); left > 0; --left) {
    if (context.elapsed() > deadline) co_return false;
    const Duration work = cpu / left;
    const Bytes size = disk / static_cast<Bytes>(left);
    cpu -= work;
    disk -= size;
    if (size > 0) co_await context.disk_access(size);
    co_await context.compute(work);
  }
  co_return true;
}

}  // namespace faultline::stores
