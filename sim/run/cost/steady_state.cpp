#include "sim/run/cost/steady_state.hpp"

#include <algorithm>
#include <set>

#include "sim/model/key_layout.hpp"
#include "sim/scenario/workload/load_curve.hpp"

namespace faultline {

std::vector<TimeWindow> load_transients(const Scenario& scenario) {
  const Time begin{scenario.warmup};
  const Time end{scenario.duration};
  std::vector<TimeWindow> found;
  for (const WorkloadSettings& workload : scenario.workloads) {
    const LoadCurve curve = load_curve(workload);
    std::set<Time> edges{begin, end};
    for (const LoadCurve::Point& point : curve.points())
      edges.insert(std::clamp(workload.start + std::min(point.at, scenario.duration), begin,
                              std::clamp(workload.stop, begin, end)));
    edges.insert(std::clamp(workload.stop, begin, end));
    std::vector<std::tuple<TimeWindow, bool, bool>> parts;
    Duration active{0};
    bool has_plateau = false;
    for (auto to = std::next(edges.begin()); to != edges.end(); ++to) {
      const Time from = *std::prev(to);
      const bool runs = workload.start <= from && from < workload.stop;
      const double first = runs ? curve.at(from - workload.start) : 0;
      const bool ramps = runs && first != curve.before(*to - workload.start);
      const bool sends = runs && (ramps || first > 0 || !has_stages(workload));
      parts.emplace_back(TimeWindow{from, *to}, ramps, sends);
      if (sends) active += *to - from;
      has_plateau |= !ramps && 5 * (*to - from) >= end - begin;
    }
    if (!has_plateau) continue;  // A load that always varies, as over a day, counts with its mean.
    // A workload that runs for most of the time is the usual load, unless another takes over.
    const auto last = std::ranges::max_element(scenario.workloads, {}, &WorkloadSettings::start);
    const bool is_usual = 2 * active > end - begin && last->start < workload.stop;
    for (const auto& [time, ramps, sends] : parts) {
      const bool passes = sends ? !is_usual && (time.to < end || workload.stop <= end) : is_usual;
      found.push_back({time.from, ramps || passes ? time.to : time.from});
    }
  }
  return found;
}

TimeWindow steady_state(const Run& run, std::span<const TimeWindow> stretches, TimeWindow time) {
  std::vector<TimeWindow> changes = load_transients(run.planned());
  for (const auto& service : run.services()) {
    for (const Resharding& each : service->view().layout->reshardings)
      changes.push_back({each.at, each.ended});
    for (const StoreOperation& each : service->view().layout->operations)
      changes.push_back({each.at, std::min(each.ended, each.superseded)});
  }
  std::vector<TimeWindow> faults;
  for (const FaultSpan& span : run.spans()) {
    const bool is_change = std::holds_alternative<Change>(run.planned().faults[span.fault].fault);
    (is_change ? changes : faults).push_back({span.from, span.to});
  }
  const double min_length = std::min(1.0, seconds(time.to - time.from) / 10);
  std::optional<TimeWindow> found;
  for (const TimeWindow& each : stretches) {
    const auto overlaps = [&](TimeWindow other) {
      return other.from < each.to && other.to > each.from + closest;
    };
    if (each.from < time.from || each.to > time.to || seconds(each.to - each.from) < min_length ||
        std::ranges::any_of(changes, overlaps) || std::ranges::any_of(faults, overlaps))
      continue;
    // The time after a fault has its recovery, so it counts only if something else has changed.
    const auto is_between = [&](TimeWindow other) {
      return other.from >= found->to && other.from <= each.from;
    };
    if (!found || std::ranges::any_of(changes, is_between)) found = each;
  }
  return found.value_or(time);
}

}  // namespace faultline
