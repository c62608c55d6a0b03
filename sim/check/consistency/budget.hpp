// The budget of a check whose worst case is superlinear.
#pragma once

#include <cstddef>
#include <limits>

#include "sim/check/consistency/check.hpp"
#include "sim/core/to_size.hpp"

namespace faultline {

/// The size of history up to which CheckOptions::effort applies as given.
inline constexpr std::size_t operations_per_budget = 500'000;

/// Returns `options` with an effort that grows in proportion above operations_per_budget.
inline CheckOptions with_linear_budget(CheckOptions options, std::size_t operations) {
  if (operations <= operations_per_budget) return options;
  std::uint64_t steps = 0;
  const bool overflows = __builtin_mul_overflow(options.effort, operations, &steps);
  options.effort =
      overflows ? std::numeric_limits<std::size_t>::max() : to_size(steps / operations_per_budget);
  return options;
}

}  // namespace faultline
