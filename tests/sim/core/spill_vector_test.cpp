#include "sim/core/spill_vector.hpp"

#include <random>
#include <utility>

#include <doctest/doctest.h>

namespace faultline {
namespace {

constexpr std::size_t no_limit = SpillVector<std::uint64_t>::unlimited;

TEST_CASE("a spill vector holds what a vector holds, with no more in memory than its limit") {
  for (const std::size_t limit : {1U, 7U, 1000U}) {
    std::vector<std::uint64_t> memory;
    SpillVector<std::uint64_t> items(memory, limit, no_limit, "");
    std::vector<std::uint64_t> expected;
    std::mt19937_64 bits(1);
    for (std::size_t size = 1; size <= 20'000; ++size) {
      items.push_back(expected.emplace_back(bits()));
      REQUIRE(items.spilled() == (size > limit));
      REQUIRE(memory.size() <= limit);
      if (size % 10 != 0) continue;
      const std::size_t changed = bits() % size;
      REQUIRE(++items[changed] == ++expected[changed]);
      REQUIRE(std::as_const(items)[changed] == expected[changed]);
      const std::size_t read = bits() % size;
      REQUIRE(std::as_const(items)[read] == expected[read]);
    }
    CHECK(std::vector<std::uint64_t>(items.begin(), items.end()) == expected);
  }
}

TEST_CASE("a spill vector refuses to grow beyond its maximum size") {
  for (const std::size_t limit : {std::size_t{8}, no_limit}) {
    std::vector<std::uint64_t> memory;
    SpillVector<std::uint64_t> items(memory, limit, 21, "too many");
    for (std::uint64_t i = 0; i < 21; ++i) items.push_back(i);
    CHECK_THROWS_WITH_AS(items.push_back(21), "too many", SpillError);
  }
}

}  // namespace
}  // namespace faultline
