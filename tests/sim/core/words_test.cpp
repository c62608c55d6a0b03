#include "sim/core/words.hpp"

#include <utility>
#include <vector>

#include <doctest/doctest.h>

namespace faultline {
namespace {

using Four = Words<4>;

Four list(const std::vector<std::uint64_t>& numbers) {
  Four words;
  for (const std::uint64_t number : numbers) words.add(number);
  return words;
}

TEST_CASE("none, one and several words: copied, moved, assigned") {
  static_assert(sizeof(Four) == 16);
  const std::vector<std::vector<std::uint64_t>> lists{{}, {7}, {7, 8}, {7, 8, 9, 10}};
  for (const auto& numbers : lists) {
    const Four words = list(numbers);
    REQUIRE(words.size() == numbers.size());
    CHECK(words.empty() == numbers.empty());
    CHECK(std::vector<std::uint64_t>(words.begin(), words.end()) == numbers);
    for (const auto& others : lists) {
      Four copy = list(others);
      copy = words;
      CHECK(copy == words);
      CHECK((list(others) == words) == (others == numbers));
      Four moved(std::move(copy));
      CHECK(moved == words);
      copy = list(others);
      CHECK(copy == list(others));
    }
  }
}

TEST_CASE("a copy's words are its own") {
  const Four words = list({1, 2, 3});
  Four copy = words;
  copy[1] = 9;
  copy.add(4);
  CHECK(words == list({1, 2, 3}));
  CHECK(copy == list({1, 9, 3, 4}));
}

}  // namespace
}  // namespace faultline
