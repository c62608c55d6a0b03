// The tenants of a scenario. Each has a contiguous range of the keys, as under the primary key
// (tenant_id, id), and any other row of it carries its number in a tag (model/key_tags.hpp).
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/model/key_layout.hpp"
#include "sim/model/key_tags.hpp"

namespace faultline {

struct Tenants {
  struct Tenant {
    Key first = 0;
    std::uint64_t count = 0;  ///< It has this many keys at the start.
    std::uint8_t group = 0;   ///< This is the position of its name.
    bool operator==(const Tenant&) const = default;
  };
  std::vector<std::string> names;  ///< A name stands for one tenant, or for a group of equal ones.
  std::vector<Tenant> all;         ///< Their ranges ascend without gaps.
  bool operator==(const Tenants&) const = default;

  /// Returns the number of the tenant that owns a row of any table, if one does.
  std::optional<std::uint32_t> of(Key key) const {
    if (const Key tag = tagged_tenant(key); tag < all.size())
      return static_cast<std::uint32_t>(tag);
    const Key row = key % keys_per_table;
    if (row < all.front().first || row >= all.back().first + all.back().count) return std::nullopt;
    const auto next = std::ranges::upper_bound(all, row, {}, &Tenant::first);
    return static_cast<std::uint32_t>(next - all.begin() - 1);
  }
  /// Precondition: a tenant owns the row.
  const Tenant& owner(Key key) const { return all[of(key).value_or(0)]; }
  /// A scan that would run past the tenant of `key` reads the last rows of that tenant instead.
  void confine_scan(Key key, Key& from, std::uint32_t& length) const {
    if ((key & tenant_tag_mask) != 0 || !of(key)) return;
    const Tenant& own = owner(key);
    length = static_cast<std::uint32_t>(std::min<std::uint64_t>(length, own.count));
    from = std::min(from, key - key % keys_per_table + own.first + own.count - length);
  }
};

}  // namespace faultline
