// What results tell of name servers.
#pragma once

#include "sim/model/event_kind.hpp"

namespace faultline::dns {

// Of one that asks others.
inline constexpr EventKind lookup_hit{"lookup hit", "hits"};      ///< answered from what it keeps
inline constexpr EventKind lookup_miss{"lookup miss", "misses"};  ///< asks other name servers
/// Addresses that had expired, since nobody answered.
inline constexpr EventKind stale_answer{"stale answer", "stale_answers"};
inline constexpr EventKind lookup_failed{"lookup failed", "failed_lookups"};

// Of any.
inline constexpr EventKind negative_answer{"negative answer", "negative_answers"};

// Of one that knows. The number is the server's, among all behind it.
/// It has failed too many health checks, and leaves the answers.
inline constexpr EventKind address_withdrawn{"address withdrawn", "addresses_withdrawn", true};
inline constexpr EventKind address_returned{"address returned", "addresses_returned", true};

}  // namespace faultline::dns
