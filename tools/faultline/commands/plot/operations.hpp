// Metrics and distributions of any part of a run's operations, in the format of probe.hpp.
#pragma once

#include <functional>

#include "sim/run/metrics/counts.hpp"
#include "sim/run/result/outage_figures.hpp"

#include "tools/faultline/commands/plot/measures.hpp"

namespace faultline::plot {

/// Whether SelectedOperations::values() knows it.
bool is_metric_of_operations(const std::string& metric);
/// Whether a request counts when its reply arrives. For other metrics it counts when it is due.
inline bool is_counted_on_arrival(const std::string& metric) {
  return is_one_of(metric, {"goodput", "throughput"});
}

/// The operations of a measure's workload and kind in one phase, in the groups of --series.
class SelectedOperations {
 public:
  SelectedOperations(const Run& run, const HistoryCounter& counter, const PlotMeasure& measure,
                     const PlotOptions& options, std::string phase);

  /// For each interval, or else once, at x = 0. All metrics share their counts.
  Json values(const std::string& metric);
  /// Returns the distribution of latencies, or of the age of stale reads.
  Json distribution(const std::string& metric) const;
  /// [time since the key's latest acknowledged write, reads that saw the write, all reads]
  Json freshness() const;
  /// {x, value, outcome}: one operation of each outcome for each spot of the picture.
  Json scatter() const;

 private:
  using Visitor = std::function<void(OperationId, const Operation&, const std::string& group)>;
  /// Also visits the parts of requests, and the requests that an application has made for them.
  void for_each(const Visitor& visit) const;
  bool includes(const Operation& each, bool on_arrival) const;
  std::size_t group_of(const Operation& each) const;
  /// Numbers the groups of the first interval, then those of the second, and so on.
  std::size_t bin_of(const Operation& each, Time at) const;
  HistoryCounter::Groups& bins(bool on_arrival);

  const Run& run_;
  const HistoryCounter& counter_;
  std::uint16_t workload_;
  std::string kind_;
  bool by_region_;
  bool over_time_;
  Duration step_;
  std::string phase_;
  WorkloadOutages clients_;
  Sides sides_;
  std::vector<std::string> groups_;
  std::map<bool, HistoryCounter::Groups> bins_;
};

}  // namespace faultline::plot
