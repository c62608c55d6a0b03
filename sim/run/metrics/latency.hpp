// Latencies summarised exactly: the history holds every one, so quantiles are order statistics, not
// estimates from buckets.
#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "sim/core/time.hpp"

namespace faultline {

/// Of a population of latencies, in seconds. All zero when it is empty; look at `count`.
struct LatencySummary {
  std::size_t count = 0;
  double mean = 0;
  double p50 = 0;
  double p90 = 0;
  double p99 = 0;
  double p999 = 0;
  double max = 0;
};

/// The smallest value that at least a share `p` of `sorted` does not exceed (nearest rank; `p` in
/// 0..1). Precondition: `sorted` is ascending and not empty.
Duration quantile(std::span<const Duration> sorted, double p);

/// Sorts by `latency_of` each. What is sorted already costs one look at each; where there are many,
/// they are dealt out by one digit after the other, the last one first (a radix sort): histories
/// hold millions, and a latency of a second has three digits.
template <class T, class LatencyOf>
void sort_by_latency(std::vector<T>& items, LatencyOf latency_of) {
  constexpr unsigned bits = 11;  // of a digit
  constexpr std::size_t few = 1000;
  const auto shorter = [&](const T& a, const T& b) { return latency_of(a) < latency_of(b); };
  if (std::is_sorted(items.begin(), items.end(), shorter)) return;
  if (items.size() < few) {
    std::sort(items.begin(), items.end(), shorter);
    return;
  }
  const auto [least, most] = std::minmax_element(items.begin(), items.end(), shorter);
  const auto from = static_cast<std::uint64_t>(latency_of(*least).count());
  const auto beyond = [&](const T& item) {
    return static_cast<std::uint64_t>(latency_of(item).count()) - from;
  };
  const auto width = static_cast<unsigned>(std::bit_width(beyond(*most)));
  std::vector<T> dealt(items);
  for (unsigned shift = 0; shift < width; shift += bits) {
    const auto digit = [&](const T& item) { return beyond(item) >> shift & ((1U << bits) - 1); };
    std::array<std::size_t, (1U << bits) + 1> places{};  // by digit: where its next item goes
    for (const T& item : items) ++places[digit(item) + 1];
    for (std::size_t i = 1; i < places.size(); ++i) places[i] += places[i - 1];
    for (const T& item : items) dealt[places[digit(item)]++] = item;
    std::swap(items, dealt);
  }
}

/// Sorts `latencies` in place.
LatencySummary summarise(std::vector<Duration>& latencies);

/// Quantiles for a distribution chart, dense towards the tail as far as the population bears it (a
/// quantile is given if at least ten values lie beyond it, and the maximum).
struct QuantilePoint {
  double quantile;
  double seconds;
};
std::vector<QuantilePoint> distribution_of(std::span<const Duration> sorted);

}  // namespace faultline
