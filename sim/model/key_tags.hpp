// The bits of a key that say who wrote its row, and where that row is at home.
#pragma once

#include <cstdint>

#include "sim/check/history/operation.hpp"
#include "sim/core/flat_map.hpp"

namespace faultline {

/// This bit is set in the keys that workers and jobs write, and that no client reads.
inline constexpr Key consumer_key_bit = Key{1} << 51U;

/// Where keys have home regions, the key of a new row names its home, as the primary key of a
/// REGIONAL BY ROW table does in CockroachDB. Homes are numbered in the order of their regions.
/// These bits lie between an application's row and its table. They are 0 in a key without a tag.
inline constexpr Key home_tag_mask = Key{127} << 33U;

constexpr Key home_tag(std::uint64_t home) { return (home % 127 + 1) << 33U; }
/// Precondition: the key has a tag.
constexpr std::uint64_t tagged_home(Key key) { return ((key & home_tag_mask) >> 33U) - 1; }

/// Where keys have tenants, the same bits name the tenant of a new row, and bits 54 to 60 add to
/// them.
inline constexpr Key tenant_tag_mask = home_tag_mask | Key{127} << 54U;

constexpr Key tenant_tag(Key tenant) {
  return (tenant + 1) % 128 << 33U | (tenant + 1) / 128 << 54U;
}
/// For a key without a tag, it returns a number that no tenant has.
constexpr Key tagged_tenant(Key key) { return (key >> 33U) % 128 + (key >> 54U) % 128 * 128 - 1; }

/// The World shares this state, which tells applications where the client of a request is.
struct SessionHomes {
  static constexpr const char* name = "session homes";
  FlatMap<std::uint32_t, Key> tags;  ///< It has only sessions whose keys have home regions.
};

}  // namespace faultline
