#include "sim/run/metrics/peak_load.hpp"

#include <algorithm>
#include <cmath>

#include "sim/scenario/scenario.hpp"
#include "sim/scenario/workload/arrivals.hpp"
#include "sim/scenario/workload/workload.hpp"

namespace faultline {
namespace {

constexpr double min_peak_over_mean = 1.1;
constexpr double near_peak = 0.9;
// A peak needs this many requests. Recorded ones also peak by chance, by 5 % at 400.
constexpr double min_peak_requests = 50;
constexpr double min_recorded_requests = 400;
constexpr double min_peak_deviations = 5;  // These are standard deviations of a Poisson count.

bool has_recorded_requests(const WorkloadSettings& workload) {
  const auto* trace = std::get_if<TraceArrivals>(&workload.arrivals);
  return trace != nullptr && trace->totals.empty();
}

double offered_until(const WorkloadSettings& workload, Time at) {
  return is_passive(workload) ? 0 : expected_arrivals(workload, at);
}

/// The requests of all workloads until an instant.
struct OfferedTotal {
  Time at;
  double requests;
};

double rate_between(const OfferedTotal& from, const OfferedTotal& to) {
  return (to.requests - from.requests) / seconds(to.at - from.at);
}

/// After the warm-up: at every interval, and wherever a rate jumps.
std::vector<OfferedTotal> offered_totals(const Scenario& scenario, Duration interval) {
  constexpr int max_bursts = 1000;
  const Time begin{scenario.warmup};
  const Time end{scenario.duration};
  std::vector<Time> instants{begin, end};
  for (Time at{}; at < end; at += interval) instants.push_back(at);
  for (const WorkloadSettings& workload : scenario.workloads) {
    instants.insert(instants.end(), {workload.start, workload.stop});
    const LoadCurve curve = rate_curve(workload.arrivals);
    for (const LoadCurve::Point& point : curve.points()) {
      if (point.at < end - workload.start) instants.push_back(workload.start + point.at);
    }
    if (const auto* trace = std::get_if<TraceArrivals>(&workload.arrivals)) {
      for (const TraceArrivals::Total& total : trace->totals) instants.push_back(total.at);
    } else if (const auto* bursts = std::get_if<BurstArrivals>(&workload.arrivals)) {
      Time at = workload.start;
      for (int i = 0; i < max_bursts && at < end; ++i, at += std::min(bursts->period, end - at)) {
        instants.insert(instants.end(), {at, at + std::min(bursts->burst_length, end - at)});
      }
    }
  }
  std::ranges::sort(instants);
  std::vector<OfferedTotal> totals;
  for (const Time at : instants) {
    if (at < begin || at > end || (!totals.empty() && at == totals.back().at)) continue;
    totals.push_back({at, 0});
    for (const WorkloadSettings& workload : scenario.workloads) {
      totals.back().requests += offered_until(workload, at);
    }
  }
  return totals;
}

/// The positions of the totals between which the peak lies. Precondition: there are `enough`.
std::pair<std::size_t, std::size_t> find_peak(const std::vector<OfferedTotal>& totals,
                                              double enough) {
  std::vector<std::size_t> ends;  // Each total begins a shortest window with enough requests.
  std::vector<double> rates;
  for (std::size_t from = 0, to = 0;; ++from) {
    while (to < totals.size() && totals[to].requests - totals[from].requests < enough) ++to;
    if (to == totals.size()) break;
    ends.push_back(to);
    rates.push_back(rate_between(totals[from], totals[to]));
  }
  const double highest = std::ranges::max(rates);
  const double lowest = near_peak * highest;
  std::size_t first = 0;
  while (rates[first] < (1 - 1e-9) * highest) ++first;  // The first of equal peaks wins.
  std::size_t last = first;
  while (first > 0 && rates[first - 1] >= lowest) --first;
  while (last + 1 < rates.size() && rates[last + 1] >= lowest) ++last;
  last = ends[last];
  while (first + 1 < last && rate_between(totals[first], totals[first + 1]) < lowest) ++first;
  while (first + 1 < last && rate_between(totals[last - 1], totals[last]) < lowest) --last;
  return {first, last};
}

}  // namespace

std::optional<LoadWindow> find_peak_load(const Scenario& scenario, Duration interval) {
  const auto is_closed = [](const WorkloadSettings& workload) {
    return !is_passive(workload) && std::holds_alternative<ClosedLoop>(workload.arrivals);
  };
  if (std::ranges::any_of(scenario.workloads, is_closed)) return std::nullopt;
  const std::vector<OfferedTotal> totals = offered_totals(scenario, interval);
  const bool recorded = std::ranges::any_of(scenario.workloads, has_recorded_requests);
  const double enough = recorded ? min_recorded_requests : min_peak_requests;
  if (totals.empty() || totals.back().requests - totals.front().requests < enough)
    return std::nullopt;
  const auto [first, last] = find_peak(totals, enough);
  const LoadWindow peak{totals[first].at, totals[last].at};
  const double usual = rate_between(totals.front(), totals.back()) * seconds(peak.to - peak.from);
  const double requests = totals[last].requests - totals[first].requests;
  if (requests < min_peak_over_mean * usual ||
      (recorded && requests - usual < min_peak_deviations * std::sqrt(usual))) {
    return std::nullopt;
  }
  return peak;
}

std::vector<double> offered_rates(const Scenario& scenario, LoadWindow window) {
  std::vector<double> rates;
  rates.reserve(scenario.workloads.size());
  for (const WorkloadSettings& workload : scenario.workloads) {
    rates.push_back((offered_until(workload, window.to) - offered_until(workload, window.from)) /
                    seconds(window.to - window.from));
  }
  return rates;
}

}  // namespace faultline
