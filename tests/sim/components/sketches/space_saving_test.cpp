// Space-Saving against what Metwally et al. (ICDT 2005) have proved of it, by exact counts.
#include "sim/components/sketches/space_saving.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <vector>

#include <doctest/doctest.h>

#include "sim/core/random.hpp"

namespace faultline::testing {
namespace {

constexpr std::size_t counters = 50;

/// Counts a stream both ways and compares.
void check_bounds(const std::vector<std::uint64_t>& stream) {
  SpaceSaving sketch(counters);
  std::map<std::uint64_t, std::uint64_t> exact;
  for (const std::uint64_t element : stream) {
    sketch.add(element);
    ++exact[element];
  }
  const std::uint64_t bound = stream.size() / counters;
  REQUIRE(sketch.added() == stream.size());
  std::uint64_t sum = 0;
  std::uint64_t before = UINT64_MAX;
  for (const SpaceSaving::Counter& counter : sketch.counters()) {
    const std::uint64_t truth = exact[counter.element];
    CHECK(counter.at_least() <= truth);
    CHECK(truth <= counter.count);
    CHECK(counter.error <= bound);
    CHECK(counter.count <= before);
    before = counter.count;
    sum += counter.count;
  }
  CHECK(sum == stream.size());  // lemma 3.1: each element adds one to some counter
  for (const auto& [element, count] : exact) {
    if (count <= bound) continue;
    CHECK(std::any_of(sketch.counters().begin(), sketch.counters().end(),
                      [element = element](const auto& each) { return each.element == element; }));
  }
}

}  // namespace

TEST_CASE("frequent elements are found, and counted within the bound") {
  RandomStream random(1, "stream");
  std::vector<std::uint64_t> skewed;
  for (int i = 0; i < 20'000; ++i) {
    // Element e with a probability of about 1/e^2.
    skewed.push_back(static_cast<std::uint64_t>(1 / (random.uniform() + 1e-4)));
  }
  check_bounds(skewed);
}

TEST_CASE("the bounds hold for what is worst: nobody comes twice in a row") {
  std::vector<std::uint64_t> in_turn;
  for (std::uint64_t i = 0; i < 5'000; ++i) in_turn.push_back(i % (counters + 1));
  check_bounds(in_turn);
}

TEST_CASE("a few elements are counted exactly") {
  SpaceSaving sketch(3);
  for (const std::uint64_t element : {7U, 8U, 7U, 9U, 9U, 9U}) sketch.add(element);
  REQUIRE(sketch.counters().size() == 3);
  CHECK(sketch.counters()[0].element == 9);
  CHECK(sketch.counters()[0].at_least() == 3);
  CHECK(sketch.counters()[1].at_least() == 2);
  sketch.clear();
  CHECK(sketch.added() == 0);
  CHECK(sketch.counters().empty());
}

}  // namespace faultline::testing
