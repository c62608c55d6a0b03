// The default delays of presets and of one-line commands. They stand for all that holds a real
// request up now and then, and give stores the tails of published benchmarks: a p99 of 2 to 3.5
// medians, and a p99.9 of 3 to 10.
#pragma once

namespace faultline::tails {

inline constexpr const char* within_zone =
    "mixture(0.95: uniform(0.22ms, 0.27ms), 0.05: 0.25ms + exponential(0.5ms))";
inline constexpr const char* between_zones =
    "mixture(0.95: uniform(0.44ms, 0.54ms), 0.05: 0.5ms + exponential(1ms))";
/// Its mean equals the constant default, which decides how long a group commit waits.
inline constexpr const char* fsync = "lognormal(0.4ms, 0.7)";

}  // namespace faultline::tails
