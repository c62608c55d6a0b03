// The resources that several replication protocols have.
#pragma once

#include "sim/model/resource_kind.hpp"

namespace faultline::replication {

/// A leader's bound on entries that are not committed yet. It reports only refusals.
inline constexpr ResourceKind uncommitted_log{"uncommitted_log", "log of uncommitted entries",
                                              resources::pool};
/// The bound on writes that another region has not acknowledged. It reports only refusals.
inline constexpr ResourceKind full_outbox{"outbox", "replication outbox", resources::quota,
                                          "outbox_limit"};
/// Siblings::capacity. It reports only refusals.
inline constexpr ResourceKind sibling_limit{"siblings", "limit of 100 siblings per key",
                                            resources::quota};

}  // namespace faultline::replication
