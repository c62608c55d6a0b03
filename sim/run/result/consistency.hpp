// Which promises of consistency a run kept, as JSON: for result.json.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "sim/check/consistency/staleness.hpp"
#include "sim/run/run.hpp"
#include "sim/scenario/json/document.hpp"

namespace faultline {

struct ConsistencyReport {
  Json checks;     ///< by the name of the check: verdict, counts, witnesses
  Json hierarchy;  ///< "strongest": what held; "levels": all promises, the strongest first
  bool linearizable = false;
  /// The reads that missed something, and what; nothing if there is no newest value, as of a set.
  /// Of a large run the list is empty: its reads go to a listener.
  std::optional<std::vector<ReadStaleness>> stale_reads;
  Json sampling;  ///< what the checks saw; null if that was everything
};

/// Judges what the clients of `workloads` saw of one service, together: the data is the same.
ConsistencyReport report_consistency(const Run& run, std::size_t service,
                                     const std::vector<std::uint16_t>& workloads,
                                     bool checks_orders = true);
/// The same for a large run: checks see a sample, and `on_stale` hears of all stale reads.
ConsistencyReport report_sampled_consistency(
    const Run& run, std::size_t service, std::vector<std::uint16_t> workloads,
    const std::function<void(const ReadStaleness&)>& on_stale, bool checks_orders = true);

/// The results of the registered checkers, by name; "NAME of SERVICE" if it applies to several.
Json run_checkers(const Run& run);

}  // namespace faultline
