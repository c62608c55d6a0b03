// The metrics that every workload and service has. They are declared in tools/report/metrics.json,
// which the build embeds and the report reads. Models declare theirs: sim/model/event_kind.hpp.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/core/units.hpp"
#include "sim/model/event_kind.hpp"
#include "sim/scenario/json/json.hpp"

namespace faultline {

struct BuiltinMetric {
  std::string path;     ///< within a phase: "latency.p99"
  std::string pointer;  ///< the same as a JSON pointer
  std::string section;  ///< It is "workload", "connections", "query", "service" or "replicas".
  std::string title;    ///< It labels a row: "latency p99".
  std::string heading;  ///< It labels a column: "p99".
  std::string series;   ///< its name in timeseries.csv; empty if it is not there
  Unit unit = Unit::none;
  MetricStyle::Better better = MetricStyle::Better::neither;
  bool anomaly = false;  ///< zero in a healthy run, and then left out of tables
  bool grouped = false;  ///< also measured by kind of operation and by region
};

const std::vector<BuiltinMetric>& builtin_metrics();

/// Null if there is none. The path may begin with a kind of operation or a region.
const BuiltinMetric* find_builtin_metric(std::string_view path);

/// The path that each alias stands for.
const Json& metric_aliases();

/// The "harms" of metrics.json, the weightiest first. docs/reference/output/reports.md describes
/// their keys.
const Json& declared_harms();

/// What a table shows, in its order. `view` is a key of "views" in metrics.json.
std::vector<BuiltinMetric> metrics_of_view(const std::string& view);
std::vector<std::string> paths_of_view(const std::string& view);

}  // namespace faultline
