// Decides how long each request may take and still count as served. All availability metrics use
// it, so a request counts the same in its phase, in the whole run and in the time series.
#pragma once

#include <algorithm>
#include <optional>
#include <vector>

#include "sim/run/metrics/sides.hpp"

namespace faultline {

/// An answer that comes later than this does not count as served, however long the client waits.
inline constexpr Duration default_deadline = std::chrono::seconds(5);

/// Selects requests by kind, by region or side, or by both.
struct RequestFilter {
  std::optional<OperationKind> kind{};
  std::optional<std::uint16_t> region{};
  std::optional<std::uint8_t> side{};

  bool includes(OperationKind its_kind, std::uint16_t its_region, std::uint8_t its_side) const {
    return kind.value_or(its_kind) == its_kind && side.value_or(its_side) == its_side &&
           region.value_or(its_region) == its_region;
  }
};

struct Deadlines {
  /// An outage of this group lasted until a phase ended. Its waiting requests were not served,
  /// since only the end of the fault, or of the load, released them.
  struct Cutoff {
    Time at;
    RequestFilter group;
  };

  Duration usual = default_deadline;
  Sides sides{};
  std::vector<Cutoff> cutoffs{};  ///< They ascend in time.

  Duration of(Time sent, OperationKind kind, std::uint16_t region, std::uint8_t side) const {
    for (auto next = std::ranges::upper_bound(cutoffs, sent, {}, &Cutoff::at);
         next != cutoffs.end() && next->at - sent <= usual; ++next) {
      if (next->group.includes(kind, region, side)) return next->at - sent - Duration{1};
    }
    return usual;
  }
  Duration of(const Operation& request) const {
    return of(request.intended, request.kind, request.region, sides.of(request));
  }
};

}  // namespace faultline
