#include "sim/core/flat_map.hpp"

#include <doctest/doctest.h>

namespace faultline {
namespace {

TEST_CASE("numbers that agree in their lower bits do not meet in one place") {
  FlatMap<std::uint64_t, std::uint64_t> map;
  constexpr std::uint64_t rows = 5;
  constexpr std::uint64_t columns = 20'000;
  for (std::uint64_t column = 0; column < columns; ++column) {
    for (std::uint64_t row = 0; row < rows; ++row) map[row << 32U | column] = row + column;
  }
  for (std::uint64_t row = 0; row < columns; ++row) map[row << 48U] = row;
  CHECK(map.size() == (rows + 1) * columns - 1);
  // A table that cannot keep them apart grows instead, until there is no memory left.
  CHECK(map.bucket_count() <= 4 * map.size());
  CHECK(map.at(3ULL << 32U | 17U) == 20);
}

TEST_CASE("an entry lies where fetch() reckons, or a few places on") {
  using Map = FlatMap<std::uint64_t, std::uint64_t>;
  TablePlace table;
  Map map{Map::allocator_type(&table)};
  constexpr std::uint64_t entries = 5'000;  // less than half the places
  for (std::uint64_t number = 0; number < entries; ++number) map[number * 7] = number;
  std::uint64_t fetched = 0;
  for (std::uint64_t number = 0; number < entries; ++number) {
    const std::size_t position = ScatteringHash{}(number * 7) & (map.bucket_count() - 1);
    const auto entry = reinterpret_cast<std::uintptr_t>(&*map.find(number * 7));
    if (entry - (table.begin + position * table.each) < 2 * table.each) ++fetched;
  }
  CHECK(fetched > entries * 3 / 4);
}

TEST_CASE("a prefetching map keeps its entries when it moves and grows beyond a huge page") {
  PrefetchingMap<std::uint64_t, std::uint64_t> first;
  first.prefetch(1);
  first[1] = 2;
  PrefetchingMap<std::uint64_t, std::uint64_t> map = std::move(first);
  for (std::uint64_t number = 2; number < 100'000; ++number) {
    map.prefetch(number);
    map[number] = 2 * number;
  }
  CHECK(map.bucket_count() * 16 >= huge_page);
  CHECK(map.at(1) == 2);
  CHECK(map.at(99'999) == 199'998);
}

}  // namespace
}  // namespace faultline
