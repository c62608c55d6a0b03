#include "sim/core/shared.hpp"

#include <utility>

#include <doctest/doctest.h>

namespace faultline {
namespace {

/// Counts how many of it there are.
struct Counted {
  explicit Counted(int& living) : alive(living) { ++alive; }
  Counted(const Counted& other) : alive(other.alive) { ++alive; }
  ~Counted() { --alive; }
  int& alive;
};

TEST_CASE("what is shared lives as long as the last copy") {
  int alive = 0;
  Shared<Counted> first = Shared<Counted>::make(alive);
  CHECK(alive == 1);
  {
    const Shared<Counted> second = first;
    CHECK(second == first);
    CHECK(second.get() == first.get());
    first = nullptr;
    CHECK(first == nullptr);
    CHECK(first.get() == nullptr);
    CHECK(alive == 1);
    first = second;
  }
  CHECK(alive == 1);
  const Shared<Counted> last = std::move(first);
  CHECK(alive == 1);
  first = Shared<Counted>::make(alive);
  CHECK(alive == 2);
  CHECK_FALSE(first == last);
  first = last;
  CHECK(alive == 1);
}

}  // namespace
}  // namespace faultline
