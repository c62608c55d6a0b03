// What is in the rows that flows write. A value only names the write that it comes from, so the
// content of each version is kept here: how much of a stock is gone, and when the row expires.
// Stores replicate and lose the values, and the content goes with them.
#pragma once

#include <cstdint>

#include "sim/check/history/operation.hpp"
#include "sim/core/flat_map.hpp"

namespace faultline::application {

/// A write that is not in the history: a cache's copy of a row, or data that no check knows. Stores
/// take a value that they have seen for a retry, so each has a serial number above its content.
struct Copy {
  static constexpr Value marker = Value{1} << 61U;
  static constexpr Value unchecked = Value{1} << 32U;
  static constexpr Value deleted = unchecked + 1;
  static constexpr Value content_mask = 2 * unchecked - 1;

  static Value of(Value content, std::uint64_t serial) {
    return marker | (serial << 33U & (marker - 1)) | (content > deleted ? unchecked : content);
  }
  static Value content(Value value) { return (value & marker) != 0 ? value & content_mask : value; }
};

struct RowVersion {
  Value origin = nil;       ///< the version in which its stock was full
  Time expires = never;     ///< A tombstone has Time::min().
  std::int64_t taken = 0;   ///< This much of that stock is gone.
  std::uint64_t token = 0;  ///< It rises with each conditional write that a store admits.
};

class RowVersions {
 public:
  void set(Value value, const RowVersion& version) { versions_[value] = version; }
  std::uint64_t next_token() { return ++tokens_; }
  bool contains(Value value) const { return versions_.contains(value); }

  /// A version that was never described has a full stock, and never expires.
  RowVersion at(Value value) const {
    const auto found = versions_.find(value);
    return found != versions_.end() ? found->second : RowVersion{value};
  }

  /// Whether a key with this value has a row. A lease counts as one until it expires.
  bool is_live(Value value, Time now) const {
    const auto found = versions_.find(value);
    if (found != versions_.end()) return now < found->second.expires;
    return value != nil && Copy::content(value) != Copy::deleted;
  }

 private:
  FlatMap<Value, RowVersion> versions_;
  std::uint64_t tokens_ = 0;
};

}  // namespace faultline::application
