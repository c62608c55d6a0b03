// Metrics and distributions of any part of a run's operations, in the format of probe.hpp.
#pragma once

#include <functional>

#include "sim/run/result/outage_figures.hpp"
#include "sim/run/result/result.hpp"

#include "tools/faultline/commands/plot/measures.hpp"

namespace faultline::plot {

/// Whether SelectedOperations::values() knows it.
bool is_metric_of_operations(const std::string& metric);

/// The operations of a measure's workload and kind in one phase, in the groups of `series`.
class SelectedOperations {
 public:
  SelectedOperations(const Run& run, const Analysis& analysis, const PlotMeasure& measure,
                     std::string series, std::string phase);

  /// For each interval, or else once, at x = 0.
  Json values(bool over_time) const;
  /// Of latencies, or of the age of stale reads.
  Json distribution() const;
  /// [time since the key's latest acknowledged write, reads that saw the write, all reads]
  Json freshness() const;
  /// {x, value, outcome}: one operation of each outcome for each spot of the picture.
  Json scatter() const;

 private:
  using Visitor = std::function<void(OperationId, const Operation&, const std::string& group)>;
  /// Also visits the parts of requests, and the requests that an application has made for them.
  void for_each(const Visitor& visit) const;
  bool is_request(const Operation& each) const { return !each.part && each.workload == workload_; }
  bool is_stale(OperationId id) const { return id < stale_.size() && stale_[id]; }

  const Run& run_;
  const std::vector<bool>& stale_;
  std::uint16_t workload_;
  std::string kind_;
  std::string metric_;
  std::string series_;
  std::string phase_;
  WorkloadOutages clients_;
  Sides sides_;
  std::map<OperationId, Loss> lost_;
};

}  // namespace faultline::plot
