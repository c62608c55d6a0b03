#include <algorithm>

#include <fmt/format.h>

#include "models/messaging/records/metrics.hpp"
#include "models/serving/autoscaler/autoscaler.hpp"
#include "sim/core/period.hpp"
#include "sim/core/text.hpp"

namespace faultline::autoscaler {

using namespace std::chrono_literals;

const ParameterTable<Parameters>& Autoscaler::parameters() {
  static const ParameterTable<Parameters> table{
      choice(
          "scales", &Parameters::scales, "what is scaled in the upstream service",
          {{"nodes", Scales::nodes, "horizontal scaling: the number of nodes, up to one per host"},
           {"cores", Scales::cores,
            "vertical scaling: the cores of each node, up to those of its host"}})
          .as(ParameterInfo::Role::scaled_resource),
      number("target_utilization", &Parameters::target_utilisation, Unit::fraction,
             "target utilisation of `resource`; 80 % if no target is set (HPA: averageUtilization)")
          .between(0.01, 1)
          .live(),
      number("target_cores", &Parameters::target_cores, Unit::none,
             "target CPU use per node, in cores: target_utilization defaults to this over the "
             "node's cores (HPA: averageValue, or averageUtilization times the CPU request)")
          .between(1e-6, 1e6),
      text("resource", &Parameters::resource,
           "the resource that target_utilization applies to, by its name in results, such as "
           "threads or connection_pool; cpu by default"),
      number("target_requests", &Parameters::target_requests, Unit::rate,
             "target request rate per node, or per core when cores are scaled; with both targets, "
             "the one that needs more capacity applies")
          .between(1e-6, 1e9)
          .live(),
      number("target_lag", &Parameters::target_lag, Unit::none,
             "target consumer lag in records per node of a worker (KEDA: lagThreshold)")
          .between(1, 1e12)
          .live(),
      number("tolerance", &Parameters::tolerance, Unit::fraction,
             "relative deviation from the target below which nothing is scaled")
          .live(),
      integer("min_size", &Parameters::least,
              "minimum number of nodes, or of cores per node (HPA: minReplicas)")
          .between(1, 1'000'000)
          .live(),
      integer("max_size", &Parameters::most,
              "maximum number of nodes, or of cores per node; by default the service's `nodes`, or "
              "all cores (HPA: maxReplicas)")
          .between(1, 1'000'000)
          .live(),
      integer("first", &Parameters::first,
              "initial number of nodes, or of cores per node; by default the service's `nodes` "
              "with a preset or if `max_size` is above them, else `min_size`")
          .between(1, 1'000'000)
          .live(),  // its default follows the other sizes
      period("every", &Parameters::every, "how often the load is evaluated (HPA: sync period)")
          .live(),
      duration("window", &Parameters::window,
               "period over which the load is averaged; at least one evaluation interval"),
      duration("cooldown_up", &Parameters::cooldown_up,
               "scale up only as far as every evaluation in this period recommends (HPA: scaleUp "
               "stabilization window)")
          .live(),
      duration("cooldown_down", &Parameters::cooldown_down,
               "scale down only to the highest recommendation in this period (HPA: scaleDown "
               "stabilization window)")
          .live(),
      integer("scale_up_step", &Parameters::scale_up_step,
              "rate limit: one evaluation adds at most this many nodes or cores; none by default "
              "(HPA: scaleUp policy of type Pods)")
          .between(1, 1'000'000)
          .live(),
      number("scale_up_factor", &Parameters::scale_up_factor, Unit::none,
             "rate limit: one evaluation multiplies the size by at most this; with scale_up_step, "
             "the more generous applies (HPA: scaleUp policy of type Percent)")
          .between(1.01, 1000)
          .live(),
      duration("startup_time", &Parameters::start_up,
               "time from requesting a node until it serves; the service's own by default, if it "
               "has one")
          .live(),
      duration("drain", &Parameters::drain,
               "time from telling a node to drain until it stops; the service's own by default, if "
               "it has one (Kubernetes: terminationGracePeriodSeconds)")
          .live(),
  };
  return table;
}

namespace {

/// Empty if there is none, as far as can be told before the run.
std::string resource_problem(const Parameters& parameters, const Upstream& scaled) {
  const std::string& name = *parameters.resource;
  if (parameters.scales == Scales::cores) {
    return "more cores enlarge only the CPU (use scales: nodes, or remove it)";
  }
  if (name == resources::disk.name || name == resources::uplink.name) {
    return "of a host's devices only the CPU can be followed (use cpu, or a pool such as threads)";
  }
  const std::vector<std::string> common{"cpu", "threads", "connections", "connection_pool"};
  if (const auto meant = nearest(name, common); meant && std::ranges::count(common, name) == 0) {
    return fmt::format(R"(unknown resource "{}" (did you mean "{}"?))", name, *meant);
  }
  const ParameterList& list = scaled.model->parameters();
  const auto is_set = [&](std::string_view key) {
    return list.find(key) != nullptr &&
           !std::holds_alternative<std::monostate>(list.read(scaled.parameters, key));
  };
  if (name == resources::threads.name && !is_set("threads") && !is_set("concurrency_control")) {
    return fmt::format(R"("{}" has no thread pool (set its "threads"))", scaled.name);
  }
  return "";
}

}  // namespace

void Autoscaler::settle(Parameters& parameters, const ServiceView& service, Settlement& out) {
  const auto problem = [&out](const std::string& parameter, const std::string& message) {
    out.problems.push_back({parameter, message});
  };
  if (service.upstreams.size() != 1) {
    return problem("upstream", "an autoscaler scales exactly one service (name it as upstream)");
  }
  if (service.nodes.size() > 1) {
    problem("nodes",
            "several autoscaler nodes would each scale the same service (set \"nodes\": 1)");
  }
  if (!parameters.target_utilisation &&
      (parameters.resource || (!parameters.target_requests && !parameters.target_lag))) {
    parameters.target_utilisation = 0.8;
  }
  const Upstream& behind = service.upstreams.front();
  const auto has_lag = [&] {
    const Figures metrics = behind.model->figures(behind.parameters);
    return metrics.position(messaging::consumer_lag) < metrics.kinds().size();
  };
  if (parameters.target_lag && !has_lag()) {
    problem("target_lag", fmt::format("\"{}\" consumes from no broker, so it has no lag (use "
                                      "target_utilization or target_requests)",
                                      behind.name));
  }
  if (parameters.target_cores && !parameters.follows_cpu()) {
    problem("target_cores", "applies only to the CPU (remove it, and set target_utilization)");
  }
  if (!parameters.follows_cpu()) {
    if (const std::string why = resource_problem(parameters, behind); !why.empty())
      problem("resource", why);
  }
  const auto hosts = static_cast<std::int64_t>(behind.nodes.size());
  if (parameters.scales == Scales::nodes) {
    if (behind.keeper == behind.name) {
      problem("upstream", fmt::format("\"{}\" stores data, which does not move when nodes are "
                                      "added or removed (use scales: cores)",
                                      behind.name));
    }
    if (!parameters.most) parameters.most = hosts;
    if (*parameters.most > hosts) {
      problem(
          "max_size",
          fmt::format("\"{}\" has hosts for only {} nodes (give it more hosts, or lower max_size)",
                      behind.name, hosts));
    }
  }
  if (!parameters.first) parameters.first = parameters.least;
  if (parameters.most && parameters.least > *parameters.most) {
    problem("min_size", fmt::format("is above max_size, {} (use at most that)", *parameters.most));
  } else if (parameters.first < parameters.least ||
             (parameters.most && *parameters.first > *parameters.most)) {
    problem("first", "the initial size is out of bounds (use a value from min_size to max_size)");
  }
}

const Figures& Autoscaler::figures() {
  static const Figures all(
      {&begun, &scaled_up, &scaled_down, &cores_paid, &fleet_size, &size_ordered, &shrunk_by_cpu,
       &shrunk_by_load, &grown, &grown_in_steps, &cooling_down, &rate_limited, &resized, &capped},
      {quantile_metric("min_fleet_size", size_ordered, 0, {})});
  return all;
}

}  // namespace faultline::autoscaler
