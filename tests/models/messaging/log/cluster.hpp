// The scenario that the tests of the log vary, and what a run of it shows.
#pragma once

#include <fstream>
#include <functional>
#include <string>

#include "models/messaging/log/settings.hpp"

#include "tests/sim/run/whole_run.hpp"
#include "tests/support/in_child.hpp"

namespace faultline::commit_log {

inline Json patched(Json scenario, const std::string& patch) {
  scenario.merge_patch(Json::parse(patch));
  return scenario;
}

/// "p" publishes 1,000 records of 1 kB to the topic "a" of "k", one every 10 ms from 1 s on, and
/// "w" consumes them. Hosts are 0.25 ms apart. Broker 0 leads the one partition, 1 is the
/// coordinator and 2 the controller. `patch` is a JSON merge patch.
inline Json cluster(const std::string& patch = "{}") {
  return patched(Json::parse(R"({"duration": "20s", "settle": "5s", "interval": "100ms",
      "topology": {"regions": {"dc": {"zones": {"app": 1, "k": 5, "w": 10}}},
                   "within": {"latency": "250us"}},
      "services": {"k": {"preset": "kafka", "on": "dc/k", "nodes": 3, "topics": ["a", "b"],
          "partitions": 1},
                   "w": {"model": "worker", "on": "dc/w", "nodes": 1, "upstream": "k"}},
      "workloads": {"p": {"target": "k", "produce": {}, "arrivals": {"constant": "100/s"},
                          "start": "1s", "stop": "11s"}}})"),
                 patch);
}

inline Json lesson(const std::string& path, const std::string& patch = "{}") {
  return patched(Json::parse(std::ifstream(FAULTLINE_SOURCE_DIR "/scenarios/" + path + ".json")),
                 patch);
}

inline Scenario read(const Json& text) {
  return read_scenario(Document::parse(text.dump(), "x.json"), registry(), ".");
}

/// The result of a run in a process of its own.
class Seen {
 public:
  explicit Seen(const Json& text, Flaw flaw = Flaw::none)
      : result_(Json::parse(testing::in_child(std::function<std::string()>([&] {
          Scenario scenario = read(text);
          for (ServiceSettings& service : scenario.services) {
            if (service.model->name() != "log") continue;
            auto flawed = *static_cast<const Parameters*>(service.parameters.get());
            flawed.flaw = flaw;
            service.parameters = std::make_shared<Parameters>(flawed);
          }
          Run run(scenario);
          run.simulate();
          return analyse(run).result.dump();
        })))) {}

  /// A metric of a service or a workload; "latency/p50" is a nested one.
  double operator()(const std::string& name, const std::string& metric,
                    const std::string& phase = "all") const {
    const Json& owners =
        result_.at(result_.at("services").contains(name) ? "services" : "workloads");
    return owners.at(name).at("phases").at(phase).at(Json::json_pointer("/" + metric));
  }
  bool holds(const std::string& check, const std::string& service = "w") const {
    const Json& checks = result_.at("checks");
    const Json& found = checks.at(checks.contains(check) ? check : check + " of " + service);
    REQUIRE(found.at("checked") > 0);
    return found.at("verdict") == "valid";
  }
  /// A metric of each partition at the end; -1 where it has none.
  std::vector<double> parts(const std::string& service, const std::string& metric) const {
    std::vector<double> values;
    for (const Json& part : result_.at("services").at(service).at("parts")) {
      values.push_back(part.at("at_end").value(metric, -1.0));
    }
    return values;
  }
  bool finds(const std::string& service, const std::string& words) const {
    return result_.at("services").at(service).at("findings").dump().find(words) !=
           std::string::npos;
  }

 private:
  Json result_;
};

/// For CHECK(value == Within{low, high}).
struct Within {
  double low;
  double high;
  friend bool operator==(double value, Within bounds) {
    return bounds.low <= value && value <= bounds.high;
  }
  friend std::ostream& operator<<(std::ostream& out, Within bounds) {
    return out << bounds.low << " to " << bounds.high;
  }
};

}  // namespace faultline::commit_log
