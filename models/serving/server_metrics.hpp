// Metrics that servers, gateways and rate limiters share: shed requests and retries per request.
#pragma once

#include <string_view>

#include "sim/components/rpc/settings.hpp"
#include "sim/model/event_kind.hpp"

namespace faultline::serving {

/// The denominator of both ratios; results do not list it. The number is the request's key.
inline constexpr EventKind request_received{"request received"};

/// `shed_chart` is the title of the chart of shed requests; empty if the service cannot shed any.
/// Retries have a chart only if `calls` allows them.
inline Figures server_metrics(std::string_view shed_chart, const CallSettings& calls) {
  const MetricStyle shed{.unit = Unit::fraction, .chart = shed_chart};
  const MetricStyle retries{.chart = calls.retry.attempts > 1 ? "Retries per request" : ""};
  return Figures(
      {&request_received},
      {{"shed_ratio", {&EventKind::request_shed}, {&request_received}, shed},
       {"retries_per_request", {&EventKind::call_retried}, {&request_received}, retries}});
}

}  // namespace faultline::serving
