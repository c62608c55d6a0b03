#include "sim/check/history/attribute.hpp"

#include <doctest/doctest.h>

namespace faultline::testing {

TEST_CASE("equal parts of all attributes follow each other without a gap") {
  for (const std::uint64_t parts : {1U, 2U, 3U, 7U, 200U, 1'000'000'007U}) {
    CAPTURE(parts);
    CHECK(AttributeRange::of(0, parts).first == 0);
    CHECK(AttributeRange::of(parts - 1, parts).last == ~std::uint64_t{0});
    for (std::uint64_t part = 0; part < parts; part += 1 + parts / 7) {
      const AttributeRange range = AttributeRange::of(part, parts);
      CHECK(part_of(range.first, parts) == part);
      CHECK(part_of(range.last, parts) == part);
      if (part + 1 < parts) CHECK(AttributeRange::of(part + 1, parts).first == range.last + 1);
    }
  }
}

}  // namespace faultline::testing
