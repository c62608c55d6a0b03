#include "sim/experiment/resilience/year.hpp"

#include <tuple>

#include "sim/components/storage/conditional_write.hpp"
#include "sim/core/cold_sort.hpp"
#include "sim/scenario/workload/workload.hpp"
#include "sim/summary/guesses.hpp"
#include "sim/summary/look_up.hpp"
#include "sim/summary/read.hpp"

namespace faultline::resilience {
namespace {

void add_metrics(Year& year) {
  const double downtime = year.downtime.value;
  year.metrics = {nines_of(downtime), 1 - downtime / seconds_per_year, downtime};
  for (Mode& mode : year.modes) {
    if (downtime > 0) mode.share = mode.downtime / downtime;
    if (!mode.single) continue;
    if (mode.kind == "crash" && mode.single_point_of_failure)
      year.metrics.single_points_of_failure += mode.single->count;
    year.metrics.lost_writes += mode.lost_writes * mode.single->per_year;
  }
  for (const Expectation& each : year.settings.expectations) {
    Year::Judged judged{each.text, each.metric.substr(each.metric.find('.') + 1), 0, false};
    summary::for_each_field(year.metrics, [&](std::string_view name, auto value) {
      if (name == judged.metric) judged.value = static_cast<double>(value);
    });
    judged.met =
        (!each.below || judged.value < *each.below) && (!each.above || judged.value > *each.above);
    year.expectations.push_back(judged);
  }
}

/// A crash depends on the guessed numbers of nodes. The year depends on the guesses behind the
/// single points of failure, or on all of them if there is no such point.
void mark_guesses(Year& year, const summary::Guesses& open) {
  Names of_all;
  Names of_single_points;
  for (Mode& mode : year.modes) {
    if (mode.kind != "crash" || !mode.single) continue;
    Names counts;
    for (const std::string& node : mode.single->nodes)
      counts.push_back(service_pointer(node.substr(0, node.find('/')), "nodes"));
    for (const summary::Guess& each : open.among(counts).open) {
      mode.rests_on.push_back(each.pointer);
      (mode.single_point_of_failure ? of_single_points : of_all).push_back(each.pointer);
    }
  }
  year.guesses = open.among(of_single_points.empty() ? of_all : of_single_points);
}

bool is_steady(const WorkloadSettings& workload, const Scenario& scenario) {
  const auto has_one_rate = []([[maybe_unused]] const auto& arrivals) {
    if constexpr (requires { arrivals.rate + arrivals.stages.size(); }) {
      return arrivals.stages.empty();
    } else {
      return false;
    }
  };
  return is_passive(workload) ||
         (std::visit(has_one_rate, workload.arrivals) && workload.start == Time{} &&
          workload.stop >= Time{scenario.duration});
}

}  // namespace

void complete(Year& year, const Scenario& scenario) {
  cold_sort(year.modes, std::greater<>(), [](const Mode& mode) {
    return std::tuple(mode.single_point_of_failure, mode.downtime, mode.lost_writes,
                      mode.violated.size());
  });
  add_metrics(year);
  mark_guesses(year, summary::read_guesses(open_guesses(scenario)));
  year.imported = scenario.as_run.contains("guesses");
  for (const ServiceSettings& each : scenario.services) {
    std::ranges::copy(each.failover_assumptions, std::back_inserter(year.failover_assumptions));
    year.has_cache |= implements(*each.model, CacheInterface::interface_name);
  }
  for (const char* key : {"faults", "changes"}) {
    if (!member_at(scenario.as_run, {key}).empty()) year.left_out.emplace_back(key);
  }
  year.run_expectations = scenario.expectations.size();
  for (std::size_t i = 0; i < scenario.workloads.size(); ++i) {
    if (!is_steady(scenario.workloads[i], scenario))
      year.mean_rates.emplace_back(scenario.workloads[i].name, year.drills.rates[i]);
  }
}

}  // namespace faultline::resilience
