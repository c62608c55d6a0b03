// Random streams against published sequences and the distributions they claim to have.
#include "sim/core/random.hpp"

#include <array>
#include <cmath>
#include <cstdint>
#include <utility>
#include <vector>

#include <doctest/doctest.h>

using faultline::RandomStream;
using faultline::scatter;

namespace {

/// Mean and variance of `count` draws.
template <class Draw>
std::pair<double, double> moments(int count, Draw draw) {
  double sum = 0;
  double squares = 0;
  for (int i = 0; i < count; ++i) {
    const double x = draw();
    sum += x;
    squares += x * x;
  }
  const double mean = sum / count;
  return {mean, squares / count - mean * mean};
}

}  // namespace

TEST_CASE("SplitMix64 gives the published sequence for the seed 1234567") {
  // Rosetta Code, "Pseudo-random numbers/Splitmix64".
  std::uint64_t state = 1234567;
  for (const std::uint64_t expected :
       {6457827717110365317U, 3203168211198807973U, 9817491932198370423U, 4593380528125082431U,
        16408922859458223821U}) {
    CHECK(scatter(state) == expected);
    state += 0x9e3779b97f4a7c15U;
  }
}

TEST_CASE("xoshiro256++ gives the published sequence for the state 1, 2, 3, 4") {
  // From the authors' xoshiro256plusplus.c, as pinned by the Rust crate rand_xoshiro.
  RandomStream random({1, 2, 3, 4});
  for (const std::uint64_t expected :
       {std::uint64_t{41943041}, std::uint64_t{58720359}, 3588806011781223U, 3591011842654386U,
        9228616714210784205U, 9973669472204895162U, 14011001112246962877U, 12406186145184390807U,
        15849039046786891736U, 10450023813501588000U}) {
    CHECK(random.next() == expected);
  }
}

TEST_CASE("a stream depends on its seed and its name, and on nothing else") {
  // The SplitMix64 sequence that begins at scatter(42) ^ FNV-1a("store/3") fills the state. Pinned:
  // every result of every scenario hangs on it.
  RandomStream random(42, "store/3");
  CHECK(random.next() == 0x77a2c3ec4317ef35U);
  CHECK(random.next() == 0xba0a350eb93c3fddU);
  CHECK(random.next() == 0x2387cd93c68a5437U);
  CHECK(RandomStream(0, "").next() == 0x96bb3c9cab98ed3fU);

  CHECK(RandomStream(42, "store/3").next() != RandomStream(43, "store/3").next());
  CHECK(RandomStream(42, "store/3").next() != RandomStream(42, "store/4").next());
  CHECK(RandomStream(42, "ab").next() != RandomStream(42, "ba").next());
}

TEST_CASE("streams of neighbouring seeds and names are not correlated") {
  constexpr int draws = 20'000;
  const std::array<std::pair<RandomStream, RandomStream>, 2> pairs{
      std::pair{RandomStream(1, "node/1"), RandomStream(2, "node/1")},
      std::pair{RandomStream(1, "node/1"), RandomStream(1, "node/2")}};
  for (auto [one, other] : pairs) {
    double sum = 0;
    for (int i = 0; i < draws; ++i) sum += (one.uniform() - 0.5) * (other.uniform() - 0.5);
    // The product of two independent ones has the deviation 1/12.
    CHECK(std::abs(sum / draws) < 3.3 / 12 / std::sqrt(draws));
  }
}

TEST_CASE("uniform stays from zero to below one and has the moments of a uniform") {
  RandomStream random(1, "uniform");
  constexpr int draws = 100'000;
  bool inside = true;
  const auto [mean, variance] = moments(draws, [&] {
    const double x = random.uniform();
    inside = inside && x >= 0 && x < 1;
    return x;
  });
  CHECK(inside);
  CHECK(std::abs(mean - 0.5) < 3.3 * std::sqrt(1.0 / 12 / draws));
  CHECK(std::abs(variance - 1.0 / 12) < 3.3 * std::sqrt(1.0 / 180 / draws));
}

TEST_CASE("below() gives every number equally often") {
  RandomStream random(1, "below");
  for (const std::uint64_t n : {1U, 2U, 3U, 7U, 10U}) {
    CAPTURE(n);
    constexpr double draws = 70'000;
    std::vector<double> counts(n);
    for (int i = 0; i < static_cast<int>(draws); ++i) ++counts.at(random.below(n));
    const double expected = draws / static_cast<double>(n);
    double chi_square = 0;
    for (const double count : counts)
      chi_square += (count - expected) * (count - expected) / expected;
    CHECK(chi_square <= 27.88);  // chi-square of 9 degrees of freedom, 99.9%
  }
}

TEST_CASE("below() is unbiased where multiply-and-shift alone would not be") {
  // For n = 3 * 2^62 a word goes to floor(3 * word / 4): two of every four words to a multiple of
  // 3, so without rejection multiples of 3 would be half of all numbers instead of a third.
  RandomStream random(1, "large");
  constexpr std::uint64_t n = std::uint64_t{3} << 62U;
  constexpr int draws = 30'000;
  int multiples = 0;
  for (int i = 0; i < draws; ++i) multiples += random.below(n) % 3 == 0 ? 1 : 0;
  CHECK(std::abs(multiples - draws / 3.0) < 3.3 * std::sqrt(draws * 2.0 / 9));
}

TEST_CASE("chance() is as likely as it says, and draws nothing if the answer is certain") {
  RandomStream random(1, "chance");
  constexpr int draws = 100'000;
  int heads = 0;
  for (int i = 0; i < draws; ++i) heads += random.chance(0.3) ? 1 : 0;
  CHECK(std::abs(heads - 0.3 * draws) < 3.3 * std::sqrt(draws * 0.3 * 0.7));

  RandomStream untouched = random;
  CHECK_FALSE(random.chance(0));
  CHECK_FALSE(random.chance(-1));
  CHECK(random.chance(1));
  CHECK(random.next() == untouched.next());
}

TEST_CASE("normal() takes two draws, so that streams stay in step") {
  RandomStream random(1, "normal");
  RandomStream other = random;
  random.normal();
  other.next();
  other.next();
  CHECK(random.next() == other.next());
}

TEST_CASE("shuffle() gives every order equally often") {
  RandomStream random(1, "shuffle");
  std::vector<double> counts(27);
  constexpr double draws = 60'000;
  for (int i = 0; i < static_cast<int>(draws); ++i) {
    std::vector<std::size_t> items{0, 1, 2};
    random.shuffle(items);
    ++counts[items[0] * 9 + items[1] * 3 + items[2]];
  }
  double chi_square = 0;
  int orders = 0;
  for (const double count : counts) {
    if (count == 0) continue;
    ++orders;
    chi_square += (count - draws / 6) * (count - draws / 6) / (draws / 6);
  }
  CHECK(orders == 6);
  CHECK(chi_square < 20.52);  // 5 degrees of freedom, 99.9%
}
