// Finds self time that was spent waiting: long periods without a call, within which the same
// process served other requests from start to end, and the time of nginx and HAProxy.
#pragma once

#include <cmath>
#include <map>

#include "tools/import/system_map.hpp"

namespace faultline::traces {

inline constexpr double usual_cores = 4;

struct Waits {
  double min_length = HUGE_VAL;  ///< Self time of at least this length is a wait.
  double work = 0;               ///< the usual self time of the requests that were served meanwhile
  bool is_guess = false;         ///< another thread may have served them
  bool is_proxy = false;         ///< The name suggests a proxy, whose self time is all waiting.
};

/// Returns the waits by endpoint. `rate` is the real requests a second for each one traced.
std::map<Index, Waits> find_waits(const Recording& recording, const SystemMap& map, double rate);

}  // namespace faultline::traces
