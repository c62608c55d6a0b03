// The keys that steps use. A key is a table's number above a row; table 0 has the workloads' keys.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "models/serving/application/step.hpp"
#include "sim/components/placement/tenants.hpp"
#include "sim/core/random.hpp"
#include "sim/model/context.hpp"

namespace faultline::application {

/// Marks a row that is named after a request.
inline constexpr Key fresh_bit = Key{1} << 32U;
inline constexpr Key row_mask = 2 * fresh_bit - 1;

struct OpenTransaction;

/// A connection that an enclosing transaction holds. It lives in that step's frame.
struct HeldConnection {
  std::uint32_t route = 0;
  const HeldConnection* outer = nullptr;
  OpenTransaction* transaction = nullptr;
};

/// The right to fill one key of a cache.
struct Lease {
  std::uint32_t route = 0;
  Key key = 0;
  Value token = nil;  ///< nil: there is none
};

/// What nested steps inherit.
struct Scope {
  Key row = 0;
  std::uint32_t table = 0;
  std::uint64_t item = 0;                ///< tells the items of enclosing for_each apart; 0: none
  const Distribution* size = nullptr;    ///< null: the default
  const HeldConnection* held = nullptr;  ///< null in steps that run concurrently with its holder
  Lease lease{};

  const HeldConnection* connection_to(std::uint32_t route) const {
    const HeldConnection* each = held;
    while (each != nullptr && each->route != route) each = each->outer;
    return each;
  }
  bool holds(std::uint32_t route) const { return connection_to(route) != nullptr; }
  Key key() const { return table * keys_per_table | row; }
};

/// What keys are derived from.
struct KeyOrigin {
  Key row = 0;  ///< This is the request's row.
  OperationId request = 0;
  std::uint32_t keys = 1;  ///< how many rows there are, unless a step says it
  Key home = 0;            ///< It tags new rows, if keys have home regions or tenants.
  Key tenant = 0;          ///< This is the tag of the request's tenant, if it has one.
  Key first = 0;           ///< That tenant's rows begin here.

  /// Returns the row with this number among the tenant's. Without a tenant, that is the number.
  Key row_for(const Step& step, Key number) const {
    return step.keys || number >= keys ? tenant | number : first + number;
  }
};

/// New rows belong where the client is. Behind a broker, the record's key says where that was.
KeyOrigin origin_of(const Request& request, std::uint32_t keys, const Tenants* tenants,
                    World& world);

/// The scope of `step` within `outer`. `item` counts from 1 under its for_each, and is 0 without.
inline Scope enter(const Step& step, Scope outer, std::uint64_t item, const KeyOrigin& origin,
                   RandomStream& random) {
  if (step.table) outer.table = step.table_number;
  if (step.size) outer.size = &*step.size;
  if (item != 0) outer.item = scatter(outer.item + item);
  const Key rows = step.keys.value_or(origin.keys);
  if (step.key == KeySource::request) {
    outer.row = origin.row;
  } else if (step.key == KeySource::fresh) {
    outer.row = origin.home | fresh_bit | static_cast<OperationId>(origin.request + outer.item);
  } else if (step.key == KeySource::random) {
    outer.row = origin.first + random.below(rows);
  } else if (item != 0) {
    // They are all different, if there are enough.
    outer.row = origin.first + (scatter(outer.row) % rows + item) % rows;
  }
  if (step.keys) outer.row = origin.tenant | outer.row % rows;
  return outer;
}

using KeyDraw = std::function<Key(RandomStream&)>;
/// Draws the keys that the last of `steps` uses, which the others enclose. It warms caches.
KeyDraw keys_along(std::vector<const Step*> steps, KeyDraw of_requests, std::uint32_t keys,
                   std::shared_ptr<const Tenants> tenants);

}  // namespace faultline::application
