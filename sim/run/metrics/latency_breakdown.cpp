#include "sim/run/metrics/latency_breakdown.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "sim/run/metrics/span_tree.hpp"
#include "sim/run/metrics/tally.hpp"

namespace faultline {
namespace {

class HopTree : public SpanTree {
 public:
  using SpanTree::SpanTree;

  /// Adds the time up to `end` to `on_path` of the span's service and of the services behind it.
  void add_to_path(std::uint32_t id, Time end, std::vector<ServiceTimes>& services) const {
    const RequestSpan& span = spans_[id];
    if (span.arrived >= end) return;
    const Duration own =
        walk_critical_path(children(id), span.arrived, std::min(span.replied, end),
                           [&](std::uint32_t call, Time to) { add_to_path(call, to, services); });
    services[span.service].on_path += span.weight * seconds(own);
  }

  /// Precondition: the span was answered.
  [[gnu::flatten]] void add_request(std::uint32_t id, ServiceTimes& times) const {
    const RequestSpan& span = spans_[id];
    const double own = seconds(
        walk_critical_path(children(id), span.arrived, span.replied, [](std::uint32_t, Time) {}));
    const double queued = queued_part(span, own);
    times.requests += span.weight;
    times.in_queue += span.weight * queued;
    times.in_service += span.weight * (own - queued);
    times.in_calls += span.weight * (seconds(span.replied - span.arrived) - own);
  }

  /// Adds `share` of the span's time up to `end`, and of the calls that it waited for.
  void add_hop(std::uint32_t id, Time end, double share, std::vector<ServiceHop>& hops) const {
    const RequestSpan& span = spans_[id];
    const auto position =
        std::ranges::find(hops, span.service, &ServiceHop::service) - hops.begin();
    if (position == std::ssize(hops)) hops.push_back({span.service});
    const Time from = std::min(span.arrived, end);
    const Time to = std::clamp(span.replied, from, end);
    const double own = seconds(add_calls(children(id), from, to, share, hops, false));
    ServiceHop& hop = *(hops.begin() + position);
    const double queued = queued_part(span, own);
    const Duration held = std::min(span.held, from - span.sent);
    hop.network += share * seconds((from - span.sent - held) + (end - to));
    hop.queue += share * (queued + seconds(held));
    hop.work += share * (own - queued);
  }

  /// Adds the `calls` on the critical path, the earliest first; returns the rest of the time.
  Duration add_calls(SpanIds calls, Time from, Time to, double share, std::vector<ServiceHop>& hops,
                     bool answered_only) const {
    std::vector<std::pair<std::uint32_t, Time>> path;
    Duration rest = walk_critical_path(
        calls, from, to, [&](std::uint32_t id, Time end) { path.emplace_back(id, end); });
    std::ranges::reverse(path);
    for (const auto& [id, end] : path) {
      if (answered_only && spans_[id].returned > end) {
        rest += end - spans_[id].sent;
      } else {
        add_hop(id, end, share, hops);
      }
    }
    return rest;
  }

 private:
  /// Replicas wait and work in parallel, which can add up to more than the request took.
  static double queued_part(const RequestSpan& span, double own) {
    const double jobs = seconds(span.waited + span.busy);
    return seconds(span.waited) * (jobs > own ? own / jobs : 1);
  }
};

struct SampledOperation {
  Duration latency;
  double weight;
  Time intended;
  SpanIds attempts;
  OperationKind kind;
};

/// Averages the operations within `margin` of `quantile`. `sample` is sorted by latency.
Waterfall waterfall_at(const HopTree& tree, const std::vector<SampledOperation>& sample,
                       double quantile, double margin) {
  double all = 0;
  for (const SampledOperation& each : sample) all += each.weight;
  const double low = (quantile - margin) * all;
  const double high = (quantile + margin) * all;
  Waterfall waterfall;
  double rank = 0;
  for (const SampledOperation& each : sample) {
    const double before = std::exchange(rank, rank + each.weight);
    if (rank <= low) continue;
    if (before >= high) break;
    const double share = (std::min(rank, high) - std::max(before, low)) / (high - low);
    if (share <= 0) continue;
    waterfall.total += share * seconds(each.latency);
    waterfall.client +=
        share * seconds(tree.add_calls(each.attempts, each.intended, each.intended + each.latency,
                                       share, waterfall.hops, true));
  }
  return waterfall;
}

std::optional<Waterfalls> waterfalls_of(const HopTree& tree,
                                        std::vector<SampledOperation>& sample) {
  if (sample.empty()) return std::nullopt;
  radix_sort(std::span(sample), [](const SampledOperation& each) { return each.latency.count(); });
  Waterfalls all{waterfall_at(tree, sample, 0.5, 0.005), waterfall_at(tree, sample, 0.99, 0.001)};
  std::map<OperationKind, std::vector<SampledOperation>> by_kind;
  for (const SampledOperation& each : sample) by_kind[each.kind].push_back(each);
  for (const auto& [kind, own] : by_kind) {
    all.kinds.push_back(
        {kind, waterfall_at(tree, own, 0.5, 0.005), waterfall_at(tree, own, 0.99, 0.001)});
  }
  return all;
}

void add_breakdown(LatencyBreakdown& sum, const LatencyBreakdown& part) {
  for (std::size_t i = 0; i < sum.end_to_end.size(); ++i) sum.end_to_end[i] += part.end_to_end[i];
  for (std::size_t i = 0; i < sum.services.size(); ++i) {
    sum.services[i].requests += part.services[i].requests;
    sum.services[i].in_queue += part.services[i].in_queue;
    sum.services[i].in_service += part.services[i].in_service;
    sum.services[i].in_calls += part.services[i].in_calls;
    sum.services[i].on_path += part.services[i].on_path;
  }
}

}  // namespace

std::vector<LatencyBreakdown> break_down_latency(const RunHistory& history,
                                                 std::span<const RequestSpan> spans,
                                                 const std::vector<Phase>& phases,
                                                 const PhaseOfOperation& phase_of_operation,
                                                 std::size_t services) {
  std::vector<LatencyBreakdown> result(
      phases.size() + 1,
      {std::vector<ServiceTimes>(services), std::vector<double>(history.workloads.size()), {}});
  // By phase, by workload.
  std::vector answered(result.size(),
                       std::vector<std::vector<SampledOperation>>(history.workloads.size()));
  const HopTree tree(spans);
  std::size_t latest = 0;
  const auto phase_of_sampled = [&](const Operation& operation) {
    if (latest < phases.size() && lies_within(operation, phases[latest]))
      return std::optional(latest);
    const auto phase = phase_of_operation(operation);
    latest = phase.value_or(latest);
    return phase;
  };
  for (std::uint32_t id = 0; id < spans.size(); ++id) {
    const RequestSpan& span = spans[id];
    if (span.replied == never || span.arrived > span.replied) continue;
    const auto phase = phase_of_sampled(history.operations[span.operation]);
    if (phase) tree.add_request(id, result[*phase].services[span.service]);
  }
  tree.for_each_operation([&](SpanIds attempts) {
    const RequestSpan& first = spans[attempts.front()];
    const Operation& operation = history.operations[first.operation];
    const auto phase = phase_of_sampled(operation);
    if (!phase || operation.completed == never) return;
    LatencyBreakdown& into = result[*phase];
    into.end_to_end[operation.workload] += first.weight * seconds(operation.latency());
    tree.walk_critical_path(
        attempts, operation.intended, operation.completed,
        [&](std::uint32_t id, Time end) { tree.add_to_path(id, end, into.services); });
    if (!operation.answered() || operation.part) return;
    for (const std::size_t i : {*phase, phases.size()}) {
      answered[i][operation.workload].push_back({operation.latency(),
                                                 static_cast<double>(first.weight),
                                                 operation.intended, attempts, operation.kind});
      if (phases.size() == 1) break;
    }
  });
  for (std::size_t i = 0; i < result.size(); ++i) {
    for (auto& sample : answered[i]) result[i].waterfalls.push_back(waterfalls_of(tree, sample));
  }
  if (phases.size() == 1) result.back().waterfalls = result.front().waterfalls;
  for (std::size_t phase = 0; phase < phases.size(); ++phase) {
    add_breakdown(result.back(), result[phase]);
  }
  return result;
}

}  // namespace faultline
