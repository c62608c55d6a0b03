// The time series of the counters, sums and ratios that a model declares with a chart.
#pragma once

#include <string>

#include "sim/run/metrics/series.hpp"
#include "sim/run/metrics/service_tally.hpp"

namespace faultline {

class ChartedCounters {
 public:
  /// `figures` must outlive this object.
  explicit ChartedCounters(const Figures& figures);

  void count(const EventKind& kind, std::uint64_t number) {
    if (!any_) return;
    const std::size_t position = interval_.figures->position(kind);
    if (position < interval_.counts.size()) interval_.record(position, number);
  }
  /// Returns the tally of the current interval. Its counts keep their addresses.
  EventTally& tally() { return interval_; }
  /// Adds the rows of the interval that began `at`, and begins the next.
  void close_interval(Time at, Duration length, const std::string& service, Series& series);

 private:
  EventTally interval_;
  bool any_;
};

}  // namespace faultline
