// What a row has besides its key: an attribute, such as a colour, by which it can be asked for.
// Nobody has to carry it along, since it follows from the value: each write gives the row another
// one, drawn evenly from all there are.
//
// All attributes lie in a row, from 0 to 2^64. How many different ones there are, says who asks: a
// query for one of 200 colours is for a 200th of them. So whoever keeps rows in the order of their
// attribute, or divides them among machines by it, need not know who will ask for what.
#pragma once

#include <cstddef>
#include <cstdint>

#include "sim/check/history/operation.hpp"
#include "sim/core/random.hpp"

namespace faultline {

/// An answer to a query has at most so many rows, however many there are.
inline constexpr std::size_t most_found = 1000;

/// Of the row that holds `value`. No two values have the same.
constexpr std::uint64_t attribute_of(Value value) { return scatter(value); }

/// In which of `parts` equal parts of all attributes this one lies.
constexpr std::uint64_t part_of(std::uint64_t attribute, std::uint64_t parts) {
  __extension__ using Wide = unsigned __int128;
  return static_cast<std::uint64_t>(static_cast<Wide>(attribute) * parts >> 64U);
}

/// A stretch of attributes, both ends included.
struct AttributeRange {
  std::uint64_t first = 0;
  std::uint64_t last = ~std::uint64_t{0};

  /// Those for which part_of(attribute, parts) is `part`.
  static constexpr AttributeRange of(std::uint64_t part, std::uint64_t parts) {
    __extension__ using Wide = unsigned __int128;
    const auto begin = [parts](std::uint64_t number) {
      return static_cast<std::uint64_t>(((static_cast<Wide>(number) << 64U) + parts - 1) / parts);
    };
    return {begin(part), begin(part + 1) - 1};  // behind the last part is 2^64, which is 0 here
  }
};

}  // namespace faultline
