#include "sim/run/diagnosis/staged_surge.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <vector>

#include "sim/scenario/workload/arrivals.hpp"
#include "sim/scenario/workload/load_curve.hpp"
#include "sim/scenario/workload/workload.hpp"

namespace faultline {
namespace {

/// A time in which the total rate is linear.
struct LoadSegment {
  TimeWindow time;
  double first = 0;
  double last = 0;

  /// Precondition: `rate` lies between its ends, and they differ.
  Time crosses(double rate) const {
    return time.from + from_seconds(seconds(time.to - time.from) * (rate - first) / (last - first));
  }
};

/// A workload without stages counts with its mean rate.
LoadCurve planned_rate(const WorkloadSettings& workload) {
  if (std::holds_alternative<PoissonArrivals>(workload.arrivals) ||
      std::holds_alternative<ConstantArrivals>(workload.arrivals)) {
    return rate_curve(workload.arrivals);
  }
  return {expected_arrivals(workload, workload.stop) / seconds(workload.stop - workload.start), {}};
}

/// The whole run, also cut at `instants`.
std::vector<LoadSegment> planned_load(const Scenario& scenario, std::set<Time> instants) {
  const Time end{scenario.duration};
  instants.insert({Time{}, end});
  for (const WorkloadSettings& workload : scenario.workloads) {
    instants.insert({workload.start, workload.stop});
    const LoadCurve curve = rate_curve(workload.arrivals);
    for (const LoadCurve::Point& point : curve.points()) {
      if (point.at < end - workload.start) instants.insert(workload.start + point.at);
    }
  }
  std::vector<LoadSegment> segments;
  Time from{};
  for (const Time to : instants) {
    if (to <= from || to > end) continue;
    segments.push_back({{from, to}});
    from = to;
  }
  for (const WorkloadSettings& workload : scenario.workloads) {
    if (is_passive(workload) || workload.stop <= workload.start) continue;
    const LoadCurve curve = planned_rate(workload);
    for (LoadSegment& segment : segments) {
      if (segment.time.from < workload.start || segment.time.from >= workload.stop) continue;
      segment.first += curve.at(segment.time.from - workload.start);
      segment.last += curve.before(segment.time.to - workload.start);
    }
  }
  return segments;
}

double highest_of(const LoadSegment& segment) { return std::max(segment.first, segment.last); }

/// Returns the usual load before segment `now`, leaving out the level that `now` continues.
double usual_level(const std::vector<LoadSegment>& segments, std::size_t now) {
  const double current = highest_of(segments[now]);
  while (now > 0 && segments[now - 1].first == current && segments[now - 1].last == current) --now;
  const auto loaded = std::ranges::find_if(
      segments, [](const LoadSegment& segment) { return highest_of(segment) > 0; });
  double usual = loaded == segments.end() ? 0 : loaded->first;
  std::map<double, Duration> held;
  for (std::size_t i = 0; i < now; ++i) {
    const LoadSegment& segment = segments[i];
    if (segment.first != segment.last || segment.first == 0) continue;
    held[segment.first] += segment.time.to - segment.time.from;
    if (held[segment.first] > held[usual]) usual = segment.first;
  }
  return usual;
}

}  // namespace

std::optional<Surge> find_staged_surge(const Scenario& scenario, TimeWindow onset, Time harm_end,
                                       double min_factor) {
  const auto segments = planned_load(scenario, {onset.from, onset.to, harm_end});
  std::optional<std::size_t> busiest;
  for (std::size_t i = 0; i < segments.size() && segments[i].time.to <= onset.to; ++i) {
    if (segments[i].time.from < onset.from) continue;
    if (!busiest || highest_of(segments[i]) > highest_of(segments[*busiest])) busiest = i;
  }
  if (!busiest) return std::nullopt;
  Surge surge{{Time{}, never}, highest_of(segments[*busiest]), usual_level(segments, *busiest)};
  const double usual = surge.usual;
  if (surge.load <= usual) return std::nullopt;

  for (std::size_t i = 0; i <= *busiest; ++i) {
    const LoadSegment& segment = segments[i];
    const bool ends_low = highest_of(segment) <= usual || (segment.last <= usual && i < *busiest);
    if (ends_low) {
      surge.time.from = segment.time.to;
    } else if (segment.first <= usual) {
      surge.time.from = segment.crosses(usual);
    }
  }
  for (std::size_t i = *busiest; i < segments.size() && surge.time.to == never; ++i) {
    const LoadSegment& segment = segments[i];
    if (i > *busiest && segment.first <= usual) {
      surge.time.to = segment.time.from;
      break;
    }
    if (segment.time.to <= harm_end) surge.load = std::max(surge.load, highest_of(segment));
    if (segment.last <= usual) surge.time.to = segment.crosses(usual);
  }
  if (surge.load < min_factor * usual) return std::nullopt;
  if (surge.time.to >= Time{scenario.duration}) surge.time.to = never;
  return surge;
}

}  // namespace faultline
