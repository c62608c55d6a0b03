// What traces show of a service's replicas, pools and timeouts. Limits show only where they were
// reached, as in a recording under load.
#pragma once

#include <map>
#include <optional>

#include "tools/import/system_map.hpp"

namespace faultline::traces {

struct ObservedLimits {
  std::int64_t replicas = 1;  ///< processes that were running at once
  bool replicas_known = false;
  std::int64_t peak_requests = 0;       ///< in one process
  std::int64_t peak_messages = 0;       ///< This is also per process.
  std::int64_t peak_connections = 0;    ///< from one process to one database
  std::map<Index, std::int64_t> pools;  ///< by database
  std::optional<double> pool_timeout;
  std::optional<double> timeout;
  double longest_call = 0;
  double longest_request = 0;
  double message_seconds = 0;  ///< spent on messages, without those under load
};

/// By component. `sampled`: traces are missing, so the concurrency in them is not the real one.
std::map<Index, ObservedLimits> observe_limits(const Recording& recording, const SystemMap& map,
                                               bool sampled);

}  // namespace faultline::traces
