// What figures are measured in, and bounds on them as people write them.
#include "sim/scenario/schema/metric_names.hpp"

#include <algorithm>

#include <doctest/doctest.h>

#include "tests/sim/scenario/reader/made_up.hpp"
#include "tests/support/close_to.hpp"

namespace faultline::testing {
namespace {

std::vector<std::string> measured_in(Unit unit, const std::vector<std::string>& metrics) {
  std::vector<std::string> found;
  std::copy_if(metrics.begin(), metrics.end(), std::back_inserter(found),
               [&](const std::string& metric) { return unit_of_metric(metric) == unit; });
  return found;
}

double bound_on(const std::string& text, const std::string& metric) {
  return parse_bound(text, metric, unit_of_metric(metric));
}

std::string refusal(const std::string& text, const std::string& metric) {
  try {
    bound_on(text, metric);
  } catch (const BadValue& error) {
    return error.what();
  }
  return "";
}

TEST_CASE("every figure that is not a plain number has the unit of its kind") {
  const std::vector<std::string> spans{
      "latency.mean",   "latency.p50",  "latency.p90",         "latency.p99",
      "latency.p999",   "latency.max",  "staleness.time_mean", "staleness.time_max",
      "outage.longest", "outage.total", "outage.full",         "recovery_time"};
  CHECK(measured_in(Unit::duration, workload_metrics()) == spans);
  CHECK(measured_in(Unit::fraction, workload_metrics()) ==
        std::vector<std::string>{"availability", "served_fraction", "success_fraction",
                                 "degraded_fraction", "stale_fraction", "missed_own_writes",
                                 "backward_reads"});
  CHECK(measured_in(Unit::rate, workload_metrics()) ==
        std::vector<std::string>{"throughput", "goodput", "capacity"});
  CHECK(measured_in(Unit::size, workload_metrics()).empty());
  const std::vector<std::string> of_store = service_metrics(model<MadeUp>());
  CHECK(measured_in(Unit::duration, of_store) ==
        std::vector<std::string>{"queue_time", "service_time", "time_without_leader",
                                 "replication_lag_mean", "replication_lag_max", "divergence_mean",
                                 "divergence_max", "detection_first", "detection_last"});
  CHECK(measured_in(Unit::size, of_store) ==
        std::vector<std::string>{"bytes", "bytes_per_operation"});
  const std::vector<std::string> of_proxy = service_metrics(model<MadeUpProxy>());
  CHECK(measured_in(Unit::fraction, of_proxy) ==
        std::vector<std::string>{"latency_share", "cpu_utilisation", "disk_utilisation",
                                 "network_utilisation", "thread_utilisation", "pass_ratio"});
  CHECK(measured_in(Unit::size, of_proxy) ==
        std::vector<std::string>{"bytes", "bytes_per_operation", "passed_bytes"});
  CHECK(unit_of_metric("kinds.get.latency.p99") == Unit::duration);
  CHECK(unit_of_metric("regions.latency.ok") == Unit::none);
}

TEST_CASE("a bound has the unit of its figure") {
  CHECK(bound_on("50ms", "latency.p99") == close_to(0.05));
  CHECK(bound_on("50 ms", "latency.p99") == close_to(0.05));
  CHECK(bound_on("5%", "availability") == close_to(0.05));
  CHECK(bound_on("0.05", "availability") == close_to(0.05));
  CHECK(bound_on("100/s", "goodput") == close_to(100));
  CHECK(bound_on("4KiB", "bytes") == close_to(4096));
  CHECK(bound_on("3", "lost_updates") == close_to(3));
  CHECK(bound_on("0", "latency.p99") == 0);
}

TEST_CASE("a bound without a unit, or with another, is refused with what would be one") {
  CHECK(refusal("50", "latency.p99") ==
        "50 is not a valid bound for latency.p99 (expected a duration such as \"200ms\")");
  CHECK(refusal("5%", "latency.p99").find("is not a valid bound for latency.p99") !=
        std::string::npos);
  CHECK(refusal("50ms", "availability").find("is not a valid bound for availability") !=
        std::string::npos);
  CHECK(refusal("5%", "lost_updates") ==
        "5% is not a valid bound for lost_updates (expected a plain number)");
  CHECK(refusal("100", "goodput").find("is not a valid bound for goodput") != std::string::npos);
}

}  // namespace
}  // namespace faultline::testing
