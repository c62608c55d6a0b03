// Chance that has no state: who asks again hears the same. So it need not be kept which rows a run
// has, or which keys have none.
#pragma once

#include <cstdint>

#include "sim/core/random.hpp"

namespace faultline {

/// Always the same for the same two numbers; as good as drawn from [0, 1).
constexpr double lot(std::uint64_t one, std::uint64_t other) {
  return static_cast<double>(scatter(scatter(one) ^ other) >> 11U) * 0x1.0p-53;
}

}  // namespace faultline
