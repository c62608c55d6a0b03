#include "sim/experiment/hunt/shrinking.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

#include "sim/core/units.hpp"
#include "sim/experiment/hunt/hunt.hpp"

namespace faultline {

double fault_time(const Json& fault, const char* key) {
  const Json at = fault.value(key, Json());
  return at.is_string() ? seconds(parse_duration(at.get<std::string>())) : 0;
}

Json cut_off_at(Json scenario, double end) {
  scenario["duration"] = milliseconds_text(end);
  std::erase_if(scenario["faults"].get_ref<Json::array_t&>(),
                [&](const Json& fault) { return fault_time(fault) >= end; });
  return scenario;
}

void add_retimed(const Json& scenario, std::vector<Json>& steps) {
  double first = std::numeric_limits<double>::max();
  for (std::size_t i = 0; i < scenario["faults"].size(); ++i) {
    const Json& fault = scenario["faults"][i];
    const double at = fault_time(fault);
    const double every = fault_time(fault, "every");
    first = std::min(first, at);
    if (every == 0 || !fault.contains("until")) continue;
    Json& once = steps.emplace_back(scenario)["faults"][i];
    once.erase("every");
    once.erase("until");
    const double half = std::floor(std::ceil((fault_time(fault, "until") - at - 1e-4) / every) / 2);
    for (const char* edge : {"at", "until"}) {
      if (half > 0)
        steps.emplace_back(scenario)["faults"][i][edge] = milliseconds_text(at + half * every);
    }
  }
  if (scenario["faults"].empty() || first <= 1) return;
  for (Json& fault : steps.emplace_back(scenario)["faults"]) {
    for (const char* edge : {"at", "until"}) {
      if (fault.contains(edge))
        fault[edge] = milliseconds_text(fault_time(fault, edge) - first / 2);
    }
  }
}

void add_plainer_clients(const Json& scenario, const Json& base, std::vector<Json>& steps) {
  for (const auto& [name, clients] : scenario["workloads"].items()) {
    for (const char* key : {"retry", "client", "contact"}) {
      if (clients.contains(key) && !base["workloads"][name].contains(key))
        steps.emplace_back(scenario)["workloads"][name].erase(key);
    }
  }
}

}  // namespace faultline
