// What stands in the service that keeps the map, and under which keys.
//
//     0           how far things are (Progress)
//     n           change number n, if nobody knew of it before (decided_course.hpp)
//     2^32 + n    who holds the office in term n (office.cpp)
//     2^33 + n    a shard that was given up while the map still led to it (GivenUp), from 0 on
#pragma once

#include <cstdint>

#include "models/partitioning/sharded/course.hpp"

namespace faultline::sharded {

constexpr Key map_key = 0;
constexpr Key key_of_term(std::uint64_t term) { return (Key{1} << 32U) + term; }
constexpr Key key_of_given_up(std::uint64_t number) { return (Key{1} << 33U) + number; }

/// A step has room for so many bits in a value, and something else for the rest.
constexpr unsigned step_bits = 44;
constexpr Step step_in(Value value) { return value & ((Value{1} << step_bits) - 1); }

/// In one value, so that nobody goes by a step without knowing who was given up before it.
struct Progress {
  Step step = 0;
  std::uint64_t given_up = 0;  ///< how many stand in the map

  constexpr Value value() const { return given_up << step_bits | step; }
  static constexpr Progress from(Value value) { return {step_in(value), value >> step_bits}; }
};

/// Nothing has been carried to the shard since that step, whatever the map says.
struct GivenUp {
  std::uint32_t shard = 0;
  Step at = 0;

  constexpr Value value() const { return (Value{shard} + 1) << step_bits | at; }
  static constexpr GivenUp from(Value value) {
    return {static_cast<std::uint32_t>((value >> step_bits) - 1), step_in(value)};
  }
};

}  // namespace faultline::sharded
