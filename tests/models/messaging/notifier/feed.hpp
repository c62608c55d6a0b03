// A notifier and those who want to hear, in a world in which nothing takes time but the ways,
// unless a test says so: authors are 1 ms away from its nodes, as are these from each other;
// readers 50 ms.
#pragma once

#include <string>
#include <vector>

#include <fmt/format.h>

#include "tests/sim/run/whole_run.hpp"

namespace faultline::testing {

struct Feed {
  int nodes = 1;
  std::string duration = "60s";
  std::string warmup = "10s";
  std::string message_work = "0s";
  std::string service{};  ///< further parameters of the notifier
  std::string authors = R"("arrivals": {"poisson": "1/s"}, "keys": {"count": 1})";
  std::string readers = R"("sessions": 10, "keys": {"count": 1})";
  std::string ramp_up = "9s";  ///< all readers are there by the end of the warm-up
  std::string subscribe = R"("by": "websocket")";
  std::string link = R"("latency": "50ms")";
  std::string more{};  ///< parts of the scenario

  std::string text() const {
    return fmt::format(
        R"json({{"seed": 3, "duration": "{}", "warmup": "{}", "settle": "100s",
        "topology": {{"regions": {{"here": {}, "there": 0}},
                     "within": {{"latency": "1ms"}},
                     "links": [{{"between": ["here", "there"], {}}}]}},
        "services": {{"feed": {{"model": "notifier", "request_work": "0s", "message_work": "{}",
                              "connection_work": "0s"{}{}}}}},
        "workloads": {{
          "authors": {{"target": "feed", "from": "here", "mix": {{"put": 1}}, "value_size": "0B",
                       {}}},
          "readers": {{"target": "feed", "from": "there", {},
                       "subscribe": {{"ramp_up": "{}", {}}}}}}}{}{}}})json",
        duration, warmup, nodes, link, message_work, service.empty() ? "" : ", ", service, authors,
        readers, ramp_up, subscribe, more.empty() ? "" : ", ", more);
  }
};

/// In seconds, of all news that readers were told after the warm-up, in the order of the telling.
inline std::vector<double> delays(const WholeRun& world) {
  std::vector<double> all;
  for (const Operation& operation : world.history().operations) {
    const bool counts = operation.kind == OperationKind::receive &&
                        operation.intended >= Time{world.scenario().warmup};
    if (counts && operation.outcome == Outcome::ok) all.push_back(seconds(operation.latency()));
  }
  return all;
}

inline Json figures_of(const Json& result, const std::string& kind, const std::string& name,
                       const std::string& phase = "all") {
  return result[kind][name]["phases"][phase];
}

}  // namespace faultline::testing
