// What a simulation at the traced load must reproduce. It is counted from the requests, and not
// from the inferred flows, so that a mistake in those shows.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "tools/import/system_map.hpp"

namespace faultline::traces {

/// Per request of an endpoint.
struct CallCount {
  double mean = 0;
  double mean_square = 0;
};

struct TracedConsumer {
  std::string broker;
  std::string topic;
  double share = 1;             ///< It processed this share of the topic's traced messages.
  std::optional<double> delay;  ///< the median from a publish to the end of its processing
};

struct TracedEndpoint {
  std::string service;
  std::string name;
  std::size_t requests = 0;
  double errors = 0;                ///< This count is corrected for unequal sampling rates.
  double batch = 1;                 ///< messages in a request
  std::vector<double> latencies{};  ///< They are sorted, and cover successful requests.
  std::map<std::string, CallCount> calls{};  ///< by service, store or broker
  std::map<std::pair<std::string, std::string>, CallCount> publishes{};  ///< by broker and topic
  std::optional<TracedConsumer> consumer{};
};

/// By service, and the busiest first.
std::vector<TracedEndpoint> measure_endpoints(const Recording& recording, const SystemMap& map);

}  // namespace faultline::traces
