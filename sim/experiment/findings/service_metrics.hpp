// What results say of services beyond their load: headline metrics, and the findings and guarantees
// that monitors report. A `service` is a member of "services" in result.json.
#pragma once

#include <string>
#include <vector>

#include "sim/experiment/findings/findings.hpp"

namespace faultline {

/// The metrics that its model declares as headline: rates, latencies, gauges, then the rest.
std::vector<std::string> headline_metrics(const Json& service);

/// A value of one of its declared metrics, with the unit: "1,000/s", "2.63 ms", "16.4 kB".
std::string metric_text(const Json& service, const std::string& metric, double value);

/// The metrics whose values a monitor's finding quotes, in order.
std::vector<std::string> metrics_quoted(const Json& service, const Json& finding);

/// The findings of all monitors, with their numbers. First comes the
/// most important finding of each service, then the second of each, and so on. Among
/// equals, those that count something, such as losses, come first.
std::vector<Finding> findings_of_monitors(const Json& result);

/// Those that it calls through a client library. That leaves no spans, so the wait for them counts
/// as its own work.
std::vector<std::string> untraced_upstreams(const Json& result, const std::string& service);

}  // namespace faultline
