// Where requests enter the system, and how many a second.
#pragma once

#include <map>

#include "tools/import/estimates.hpp"
#include "tools/import/system_map.hpp"

namespace faultline::traces {

/// Users of a service, its jobs, or the untraced producers of a topic.
struct Inflow {
  std::string name;
  Index component = no_index;
  Index topic = no_index;
  double requests = 0;             ///< in the length of the recording
  std::map<Index, Samples> mix{};  ///< by endpoint
  std::vector<double> round_trips{};
  const char* arrivals = "poisson";
};

struct Traffic {
  std::vector<Inflow> inflows;  ///< users before others, and then the largest first
  /// The length of the recording without its long pauses. It is assumed if there are few traces.
  double seconds = 1;
  double busy_speedup = 0;  ///< the goodput of the recording under load, over this one's
  std::vector<std::string> notes;
};

Traffic measure_traffic(const Recording& recording, SystemMap& map);

}  // namespace faultline::traces
