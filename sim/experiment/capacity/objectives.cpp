#include "sim/experiment/capacity/objectives.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/format.h>

#include "sim/core/text.hpp"
#include "sim/experiment/refuse.hpp"
#include "sim/experiment/sweep/frontier.hpp"
#include "sim/record/record_json.hpp"
#include "sim/run/wording.hpp"
#include "sim/scenario/scaling/scale_load.hpp"
#include "sim/scenario/schema/builtin_metrics.hpp"
#include "sim/scenario/schema/metric_names.hpp"
#include "sim/scenario/workload/workload.hpp"
#include "sim/summary/look_up.hpp"

namespace faultline::capacity {
namespace {

constexpr double default_availability = 0.999;
constexpr double default_slowdown = 10;
/// A run of finite length cannot tell a queue that is busier from one that grows for ever.
constexpr double max_utilisation = 0.99;
constexpr double max_lag_growth = 0.02;  // seconds per second

const ServiceSettings* service_named(const Scenario& scenario, const std::string& name) {
  const auto found = std::ranges::find(scenario.services, name, &ServiceSettings::name);
  return found == scenario.services.end() ? nullptr : &*found;
}

/// Which direction of a metric is an improvement, whatever the load.
MetricStyle::Better direction_of(const Expectation& expectation, const ServiceSettings* service) {
  using Better = MetricStyle::Better;
  const std::string& metric = expectation.metric;
  const Unit unit = unit_of_metric(metric, service);
  if (metric.ends_with("hit_ratio")) return Better::more;
  if (service != nullptr) {
    for (const auto& [name, style] : service->model->figures(service->parameters.get()).styles()) {
      if (name != metric || style.better == Better::neither) continue;
      // Totals and rates of useful work rise with the load.
      return style.better == Better::more && unit != Unit::fraction ? Better::neither
                                                                    : style.better;
    }
  }
  const bool independent_of_load = unit == Unit::fraction || unit == Unit::duration;
  const BuiltinMetric* builtin = find_builtin_metric(metric);
  if (builtin != nullptr && independent_of_load) return builtin->better;
  const bool never = unit == Unit::none && expectation.below && *expectation.below <= 1;
  return never || independent_of_load || metric == "attempts" ? Better::less : Better::neither;
}

/// Empty if the expectation is an objective.
std::string why_set_aside(const Expectation& expectation, const ServiceSettings* service) {
  if (!expectation.check.empty()) {
    return expectation.verdict == "valid" ? "" : "expects a violation";
  }
  if (expectation.metric.starts_with("cost.")) return "a budget for one load";
  if (expectation.below && expectation.above) return "a range describes one load";
  const MetricStyle::Better better = direction_of(expectation, service);
  if (better == MetricStyle::Better::neither) return "describes one load";
  const bool wanted = (better == MetricStyle::Better::less) == expectation.below.has_value();
  return wanted ? "" : "expects a bad value";
}

Objective objective_of(const FrontierBound& bound, Objective::Source source) {
  return {.text = bound.text,
          .source = source,
          .metric = bound.figure.metric,
          .pointer = bound.figure.pointer,
          .expectation = std::nullopt,
          .phase = bound.figure.phase,
          .unit = bound.figure.unit,
          .below = bound.below,
          .bound = bound.bound};
}

/// Whether the objective is on a metric of the workload.
bool is_about(const Objective& objective, const Scenario& scenario,
              const WorkloadSettings& workload) {
  if (objective.metric.empty()) return false;
  return objective.expectation
             ? scenario.expectations[*objective.expectation].of == workload.name
             : objective.pointer.starts_with(pointer_to("/workloads", workload.name) + "/");
}

/// A default objective on a metric, still without its bound.
Objective default_on(const char* kind, const std::string& subject, const std::string& phase,
                     const std::string& metric) {
  std::string path = metric;
  std::ranges::replace(path, '.', '/');
  Objective objective;
  objective.text = fmt::format("{} of {}{}", metric, subject, phase == "all" ? "" : ", " + phase);
  objective.metric = metric;
  objective.pointer =
      (Json::json_pointer() / kind / subject / "phases" / phase).to_string() + "/" + path;
  objective.phase = phase;
  objective.unit = unit_of_metric(metric);
  return objective;
}

}  // namespace

Json json_of(const ObjectiveValue& reading) {
  return reading.verdict.empty() ? summary::json_of(reading.number) : Json(reading.verdict);
}

void read_into(const Json& json, ObjectiveValue& reading) {
  json.is_string() ? summary::read_into(json, reading.verdict)
                   : summary::read_into(json, reading.number);
}

ObjectiveValue Objective::value(const Measurement& run) const {
  if (is_stability()) return {std::max(run.utilisation(phase, true), run.utilisation("all", true))};
  // The user may name any value of a result.
  const Json::json_pointer at(expectation ? fmt::format("/expectations/{}/value", *expectation)
                                          : pointer);
  const Json found = run.result.contains(at) ? run.result[at] : Json();
  return {number_at(found, {}), string_at(found, {})};
}

bool Objective::met(const Measurement& run) const {
  const auto [number, verdict] = value(run);
  // A checker that gives up has found nothing wrong with the system.
  if (metric.empty()) return verdict != "invalid";
  if (expectation) return run.result["expectations"][*expectation]["met"].get<bool>();
  // Under another seed, random faults may leave no phase before them.
  if (!number.known()) return source == Source::by_default;
  return below ? number < bound : number > bound;
}

bool Objectives::met(const Measurement& run) const {
  return std::ranges::all_of(used, [&](const Objective& each) { return each.met(run); });
}

Objectives stated_objectives(const Scenario& scenario, const std::vector<std::string>& where) {
  Objectives objectives;
  for (const std::string& text : where) {
    try {
      objectives.used.push_back(
          objective_of(read_frontier_bound(text, scenario), Objective::Source::where));
    } catch (const BadValue& error) {
      refuse(fmt::format("--where \"{}\"", text), error.what());
    }
  }
  for (std::size_t i = 0; i < scenario.expectations.size(); ++i) {
    const Expectation& expectation = scenario.expectations[i];
    const ServiceSettings* service = service_named(scenario, expectation.of);
    const std::string why =
        where.empty() ? why_set_aside(expectation, service) : "replaced by --where";
    if (!why.empty()) {
      objectives.set_aside.push_back({expectation.text, why});
      continue;
    }
    objectives.used.push_back({.text = expectation.text,
                               .source = Objective::Source::expect,
                               .metric = expectation.metric,
                               .pointer = {},
                               .expectation = i,
                               .phase = expectation.phase,
                               .unit = unit_of_metric(expectation.metric, service),
                               .below = expectation.below.has_value(),
                               .bound = expectation.below.value_or(expectation.above.value_or(0))});
  }
  return objectives;
}

void add_lag_objectives(Objectives& objectives, const std::string& phase,
                        const Measurement& light) {
  for (const auto& [service, growth] : member_at(light.result, {"lag_growth"}).items()) {
    if (growth >= max_lag_growth) continue;
    objectives.used.push_back(
        {.text = fmt::format("replication lag of {}: grows by less than {:g} ms a second", service,
                             1000 * max_lag_growth),
         .metric = "replication_lag_growth",
         .pointer = pointer_to("/lag_growth", service),
         .expectation = std::nullopt,
         .phase = phase,
         .unit = Unit::duration,
         .bound = max_lag_growth});
  }
}

void add_default_objectives(Objectives& objectives, const LoadedScenario& scenario,
                            const Measurement& light) {
  const Scenario& base = scenario.base();
  const std::string phase = normal_phase(scenario, light);
  std::vector<Objective>& used = objectives.used;
  const bool times_stated =
      std::ranges::any_of(used, [](const Objective& each) { return each.unit == Unit::duration; });
  const auto add_latency = [&](Objective objective) {
    const double unloaded = objective.value(light).number;
    if (times_stated || !(unloaded > 0)) return;
    objective.unit = Unit::duration;
    objective.bound = default_slowdown * unloaded;
    objective.text += fmt::format(": below {}, {} times that at light load",
                                  wording::duration(objective.bound), default_slowdown);
    used.push_back(std::move(objective));
  };
  const std::vector<Objective> stated = used;
  const auto is_named = [&](const WorkloadSettings& workload) {
    return std::ranges::any_of(
        stated, [&](const Objective& each) { return is_about(each, base, workload); });
  };
  // If a scenario names some workloads, the others do not count, such as an attacker's.
  const bool names_some = std::ranges::any_of(base.workloads, is_named);
  for (const WorkloadSettings& workload : base.workloads) {
    if (is_passive(workload) || (names_some && !is_named(workload))) continue;
    add_latency(default_on("workloads", workload.name, phase, "latency.p99"));
    const bool has_own = std::ranges::any_of(stated, [&](const Objective& each) {
      return each.metric == "availability" && is_about(each, base, workload);
    });
    Objective success = default_on("workloads", workload.name, phase, "availability");
    const Measured unloaded = success.value(light).number;
    if (has_own || !unloaded.known()) continue;
    // Failures at light load are not due to capacity. Twice as many plus 1 % are.
    const double failing = 1 - unloaded;
    const bool relaxed = failing >= 1 - default_availability;
    success.below = false;
    success.bound = relaxed ? std::max(0.0, 0.99 - 2 * failing) : default_availability;
    success.text += fmt::format(": above {:.3g} %", 100 * success.bound);
    if (relaxed)
      success.text += fmt::format(", as {} fail at light load", wording::percent(failing));
    used.push_back(std::move(success));
  }
  for (const ServiceSettings& service : base.services) {
    add_latency(default_on("services", service.name, phase, "end_to_end_p99"));
  }
  // The queues of a closed loop are bounded by its sessions.
  if (std::ranges::all_of(base.workloads, is_sized_by_sessions)) return;
  Objective stable;
  stable.text = fmt::format("stable queues: every utilisation below {:g} %", 100 * max_utilisation);
  stable.metric = "utilisation";
  stable.phase = phase;
  stable.unit = Unit::fraction;
  stable.bound = max_utilisation;
  used.push_back(std::move(stable));
}

}  // namespace faultline::capacity
