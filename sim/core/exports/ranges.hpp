// Buckets as people label them: "0-10", "10 to 20 ms", "[20, 50)", "<10", "100+".
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace faultline {

/// The bounds as they are written. An open end is empty.
struct WrittenRange {
  std::string lower;
  std::string upper;
};

/// A bound without a unit takes that of the other.
std::optional<WrittenRange> range_named(std::string_view label);

}  // namespace faultline
