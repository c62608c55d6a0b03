#include "tools/import/traffic.hpp"

#include <algorithm>
#include <numeric>

#include <fmt/format.h>

#include "sim/core/cold_sort.hpp"
#include "sim/run/wording.hpp"

namespace faultline::traces {
namespace {

constexpr std::size_t min_traces_for_rate = 10;

/// In order, without pauses such as those between two exports, which add to `paused`.
std::vector<double> gaps_between(std::vector<double> starts, double* paused = nullptr) {
  if (starts.size() < min_traces_for_rate) return {};
  std::ranges::sort(starts);
  std::vector<double> gaps(starts.size());
  std::adjacent_difference(starts.begin(), starts.end(), gaps.begin());
  gaps.erase(gaps.begin());
  const double pause = std::max(60.0, 50 * quantile(gaps, 0.8));
  for (const double gap : gaps) {
    if (paused != nullptr && gap > pause) *paused += gap;
  }
  std::erase_if(gaps, [&](double gap) { return gap > pause; });
  return gaps;
}

std::vector<double> arrival_gaps(const Recording& recording, bool busy, double* paused = nullptr) {
  std::vector<double> starts;
  std::vector<double> deliveries;  // may go on after the load has ended
  Index last = no_index;
  for (const TracedRequest& request : recording.requests) {
    if (request.origin == TracedRequest::Origin::call || request.busy != busy) continue;
    if (std::exchange(last, request.trace) == request.trace || (busy && request.failed)) continue;
    (request.origin == TracedRequest::Origin::user ? starts : deliveries).push_back(request.start);
  }
  if (starts.size() < min_traces_for_rate) {
    starts.insert(starts.end(), deliveries.begin(), deliveries.end());
  }
  return gaps_between(std::move(starts), paused);
}

double mean_gap(std::span<const double> gaps) {
  const double sum = std::accumulate(gaps.begin(), gaps.end(), 0.0);
  return std::max(1e-7, sum / static_cast<double>(gaps.size()));
}

void measure_time(const Recording& recording, Traffic& traffic) {
  double paused = 0;
  const std::vector<double> gaps = arrival_gaps(recording, false, &paused);
  if (gaps.empty()) {
    traffic.seconds = recording.traces - recording.busy_traces;
    traffic.notes.emplace_back(
        "So few traces give no request rate: the rate above assumes one trace a second, and a "
        "trace may hold several requests or none.");
    return;
  }
  traffic.seconds = mean_gap(gaps) * static_cast<double>(gaps.size() + 1);
  if (paused > 0) {
    traffic.notes.push_back(
        fmt::format("The rate is that of {} with requests; idle gaps of {} in all were left out.",
                    wording::duration(traffic.seconds), wording::duration(paused)));
  }
  const std::size_t tenth = gaps.size() / 10;
  double shortest = mean_gap(gaps);
  for (std::size_t at = 0; tenth >= 30 && at + tenth <= gaps.size(); at += tenth) {
    shortest = std::min(shortest, mean_gap(std::span(gaps).subspan(at, tenth)));
  }
  if (mean_gap(gaps) > 2 * shortest) {
    traffic.notes.push_back(fmt::format(
        "The load peaked at {:.1f} times its mean; the scenario has the mean. Give a recording "
        "under load with --busy, so that its queueing is not taken for service time.",
        mean_gap(gaps) / shortest));
  }
  if (const std::vector<double> busy = arrival_gaps(recording, true); !busy.empty()) {
    traffic.busy_speedup = mean_gap(gaps) / mean_gap(busy);
  }
}

/// The endpoints whose users spend much longer on the network than most, as for uploads.
std::set<Index> distant_endpoints(const Recording& recording) {
  std::vector<double> all;
  std::map<Index, std::vector<double>> by_endpoint;
  for (const TracedRequest& request : recording.requests) {
    if (!request.round_trip || request.busy) continue;
    all.push_back(*request.round_trip);
    by_endpoint[request.target].push_back(*request.round_trip);
  }
  const double usual = all.empty() ? 0 : quantile(all, 0.5);
  std::set<Index> distant;
  for (const auto& [endpoint, round_trips] : by_endpoint) {
    if (std::abs(quantile(round_trips, 0.5) - usual) > 0.5 * usual + 1e-3) distant.insert(endpoint);
  }
  return distant;
}

/// Exports of the last N traces of each service cover different periods, and jobs run on a timer.
void fit_arrivals(Inflow& inflow, const std::vector<double>& gaps, bool of_jobs,
                  const std::string& service, Traffic& traffic) {
  if (gaps.size() < 50) return;
  if (of_jobs && quantile(gaps, 0.8) < 1.2 * quantile(gaps, 0.2)) inflow.arrivals = "constant";
  double traced = 0;
  for (const auto& [endpoint, requests] : inflow.mix)
    traced += static_cast<double>(requests.size());
  const double coverage = mean_gap(gaps) * traced / traffic.seconds;
  if (coverage < (of_jobs ? 1 : 2) && (of_jobs || coverage > 0.85)) return;
  inflow.requests /= coverage;
  if (of_jobs) return;
  traffic.notes.push_back(fmt::format(
      "The users of {} were traced for {}, and all for {}; each workload keeps its own rate.",
      service, duration_text(coverage * traffic.seconds), duration_text(traffic.seconds)));
}

void add_requests(const Recording& recording, SystemMap& map, TracedRequest::Origin origin,
                  const std::string& name, Traffic& traffic) {
  const std::set<Index> distant = distant_endpoints(recording);
  std::map<std::pair<Index, Index>, std::pair<Inflow, std::vector<double>>> groups;
  for (const TracedRequest& request : recording.requests) {
    if (request.busy || request.origin != origin) continue;
    const Index service = map.targets[request.target].component;
    auto& [inflow, starts] =
        groups[{service, distant.contains(request.target) ? request.target : no_index}];
    inflow.component = service;
    inflow.requests += request.weight;
    inflow.mix[request.target].push_back({request.weight, request.trace});
    if (request.round_trip) inflow.round_trips.push_back(*request.round_trip);
    starts.push_back(request.start);
  }
  const auto first = std::ssize(traffic.inflows);
  for (auto& [key, group] : groups) {
    auto& [inflow, starts] = group;
    fit_arrivals(inflow, gaps_between(std::move(starts)), origin == TracedRequest::Origin::job,
                 map.components[inflow.component].name, traffic);
    traffic.inflows.push_back(std::move(inflow));
  }
  const std::span added(traffic.inflows.begin() + first, traffic.inflows.end());
  cold_sort(added, std::greater(), &Inflow::requests);
  for (Inflow& inflow : added) {
    const std::string& service = map.components[inflow.component].name;
    inflow.name =
        map.unique_name(&inflow == &added[0] ? name : fmt::format("{}-{}", service, name));
  }
}

void add_messages(const Recording& recording, SystemMap& map, Traffic& traffic) {
  std::map<Index, double> published;
  for (const TracedRequest& request : recording.requests) {
    for (const TracedCall& call : request.calls) {
      if (request.busy || call.type->role != Role::producer) continue;
      published[call.target] += static_cast<double>(request.weight) * call.messages;
    }
  }
  std::map<Index, double> consumed;
  for (const Target& endpoint : map.targets) {
    if (endpoint.topic == no_index || endpoint.requests.empty()) continue;
    double count = 0;
    for (const Index i : endpoint.requests) count += recording.requests[i].weight * endpoint.batch;
    consumed[endpoint.topic] = std::max(consumed[endpoint.topic], count);
    if (count >= 0.8 * published[endpoint.topic]) continue;
    traffic.notes.push_back(fmt::format(
        "{} processed {:.0f} of the {:.0f} messages of {}; in the scenario it gets them all.",
        map.components[endpoint.component].name, count, published[endpoint.topic],
        map.targets[endpoint.topic].name));
  }
  for (const auto& [topic, count] : consumed) {
    if (count <= 1.2 * published[topic]) continue;
    const Target& target = map.targets[topic];
    traffic.inflows.push_back({map.unique_name(target.name + "-producers"), target.component, topic,
                               count - published[topic]});
  }
}

}  // namespace

Traffic measure_traffic(const Recording& recording, SystemMap& map) {
  Traffic traffic;
  traffic.notes = recording.notes;
  traffic.notes.insert(traffic.notes.end(), map.notes.begin(), map.notes.end());
  measure_time(recording, traffic);
  add_requests(recording, map, TracedRequest::Origin::user, "users", traffic);
  add_requests(recording, map, TracedRequest::Origin::job, "jobs", traffic);
  add_messages(recording, map, traffic);
  return traffic;
}

}  // namespace faultline::traces
