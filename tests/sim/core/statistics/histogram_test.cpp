#include "sim/core/statistics/histogram.hpp"

#include <doctest/doctest.h>

#include "sim/core/random.hpp"

namespace faultline {

TEST_CASE("a histogram's quantiles are within 1/256 of the order statistics, also when merged") {
  RandomStream random(1, "histogram");
  std::vector<std::uint64_t> values;
  LogHistogram all;
  LogHistogram other;
  CHECK_FALSE(all.quantile(0.5));
  for (unsigned i = 0; i < 10'000; ++i) {
    values.push_back(random.next() >> (i % 64));
    (i % 3 == 0 ? all : other).add(values.back());
  }
  all.add(other);
  std::ranges::sort(values);
  for (std::size_t part = 1; part < 16; ++part) {
    const std::uint64_t exact = values[values.size() * part / 16 - 1];
    const std::uint64_t found = *all.quantile(static_cast<double>(part) / 16);
    CHECK(std::max(exact, found) - std::min(exact, found) <= exact / 256);
  }
  CHECK(all.quantile(1) == values.back());
}

}  // namespace faultline
