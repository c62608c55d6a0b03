// From a run to its result: judged, counted by phase, as JSON and as time series.
#pragma once

#include <optional>
#include <vector>

#include "sim/run/metrics/series.hpp"
#include "sim/run/metrics/tally.hpp"
#include "sim/run/run.hpp"
#include "sim/scenario/json/document.hpp"

namespace faultline {

inline constexpr const char* version = "0.11.0";
inline constexpr const char* compiler =
#ifdef __clang__
    "clang " __clang_version__;
#else
    "g++ " __VERSION__;
#endif

/// An instant as result files have it: in seconds, null for never.
inline Json instant(Time at) { return at == never ? Json(nullptr) : Json(seconds(at)); }

/// Null for what there is not.
template <class T>
Json or_null(const std::optional<T>& value) {
  return value ? Json(*value) : Json(nullptr);
}

struct Analysis {
  Json result;    ///< result.json
  Series series;  ///< timeseries.csv
  /// By workload and phase, the last being "all"; latencies ascend.
  std::vector<std::vector<PhaseTally>> tallies;
  bool expectations_met = true;
  std::vector<Deadlines> deadlines{};   ///< Each workload of the scenario has its own.
  std::vector<bool> stale{};            ///< by operation; empty if no read was
  std::vector<OperationId> inverted{};  ///< These reads ascend.
  Time worst_episode_end{};             ///< It is 0 if the diagnosis has no episode.
};

struct Attributor;
/// Without `checks_orders`, the checks from sequential consistency to PRAM are left out.
Analysis analyse(const Run& run, Attributor* attributor = nullptr, bool checks_orders = true);
/// The result then has no verdicts, and counts no stale reads.
Analysis analyse_without_checks(const Run& run);

/// An entry of `events`.
Json node_event_json(const Run& run, const NodeEvent& event);

/// What of a result the same scenario, version and seed bring again: all but what depends on the
/// machine, and but the notes on what the scenario's file left out and on how its warm-up was
/// found, for a scenario as run leaves out nothing. Nor the diagnosis and its resources: they
/// interpret the rest, and stored digests do not cover them.
Json reproducible_part(Json result);

}  // namespace faultline
