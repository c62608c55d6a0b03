#include <fmt/format.h>

#include "models/serving/autoscaler/autoscaler.hpp"
#include "sim/core/period.hpp"

namespace faultline::autoscaler {

using namespace std::chrono_literals;

const ParameterTable<Parameters>& Autoscaler::parameters() {
  static const ParameterTable<Parameters> table{
      choice("scales", &Parameters::scales, "what it gives the service behind it more of",
             {{"nodes", Scales::nodes, "nodes: horizontally, up to one on each of its hosts"},
              {"cores", Scales::cores, "cores: vertically, up to those that its hosts have"}}),
      number("target_utilisation", &Parameters::target_utilisation, Unit::fraction,
             "how busy cores should be; 80 % if there is no target at all")
          .between(0.01, 1),
      number("target_requests", &Parameters::target_requests, Unit::rate,
             "that a node should get, or a core if it scales cores; of two targets the one that "
             "needs more counts")
          .between(1e-6, 1e9),
      number("tolerance", &Parameters::tolerance, Unit::fraction,
             "how far from its target a load may be before anything is done"),
      integer("least", &Parameters::least, "nodes, or cores of each, that there always are")
          .between(1, 1'000'000),
      integer("most", &Parameters::most, "that there ever are; all, if it is not given")
          .between(1, 1'000'000),
      integer("first", &Parameters::first, "with which the run begins; the least, if not given")
          .between(1, 1'000'000),
      period("every", &Parameters::every, "how often it looks at the load"),
      duration("window", &Parameters::window,
               "over how long it takes the mean of that; at least from one look to the next"),
      duration("cooldown_up", &Parameters::cooldown_up,
               "it adds only what every look within so long has asked for"),
      duration("cooldown_down", &Parameters::cooldown_down,
               "and takes away only what no look within so long has needed"),
      duration("start_up", &Parameters::start_up, "from the order of a node until it runs"),
      duration("drain", &Parameters::drain,
               "from telling a node that it will be stopped until it is"),
  };
  return table;
}

void Autoscaler::settle(Parameters& parameters, const ServiceView& service, Settlement& out) {
  const auto problem = [&out](const std::string& parameter, const std::string& message) {
    out.problems.push_back({parameter, message});
  };
  if (service.upstreams.size() != 1) {
    return problem("upstream", "it looks after one service (name it)");
  }
  if (service.nodes.size() > 1) {
    problem("nodes", "several would each scale the same service (\"nodes\": 1)");
  }
  if (!parameters.target_utilisation && !parameters.target_requests) {
    parameters.target_utilisation = 0.8;
  }
  const Upstream& behind = service.upstreams.front();
  const auto hosts = static_cast<std::int64_t>(behind.nodes.size());
  if (parameters.scales == Scales::nodes) {
    if (behind.keeper == behind.name) {
      problem("upstream", fmt::format("\"{}\" keeps data, which does not come and go with its "
                                      "nodes (scale its cores)",
                                      behind.name));
    }
    if (!parameters.most) parameters.most = hosts;
    if (*parameters.most > hosts) {
      problem("most",
              fmt::format("\"{}\" has hosts for {} nodes (give it more)", behind.name, hosts));
    }
  }
  if (!parameters.first) parameters.first = parameters.least;
  if (parameters.most && parameters.least > *parameters.most) {
    problem("least",
            fmt::format("that is more than the most, {} (at most as many)", *parameters.most));
  } else if (parameters.first < parameters.least ||
             (parameters.most && *parameters.first > *parameters.most)) {
    problem("first", "it begins outside of its own bounds (from least to most)");
  }
}

const Figures& Autoscaler::figures() {
  static const Figures all({&begun, &scaled_up, &scaled_down, &cores_paid});
  return all;
}

}  // namespace faultline::autoscaler
