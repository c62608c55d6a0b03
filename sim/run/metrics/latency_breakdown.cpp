#include "sim/run/metrics/latency_breakdown.hpp"

#include <algorithm>
#include <numeric>
#include <utility>

#include "sim/run/metrics/tally.hpp"

namespace faultline {
namespace {

using SpanIds = std::span<const std::uint32_t>;

class SpanTree {
 public:
  explicit SpanTree(std::span<const RequestSpan> spans)
      : spans_(spans), order_(spans.size()), first_child_(spans.size() + 2) {
    const auto slot = [&](const RequestSpan& span) {
      return std::min<std::size_t>(span.parent, spans.size());
    };
    for (const RequestSpan& span : spans) ++first_child_[slot(span)];
    std::partial_sum(first_child_.begin(), first_child_.end(), first_child_.begin());
    for (auto id = static_cast<std::uint32_t>(spans.size()); id-- > 0;) {
      order_[--first_child_[slot(spans[id])]] = id;
    }
    std::ranges::stable_sort(order_.begin() + first_child_[spans.size()], order_.end(), {},
                             [&](std::uint32_t id) { return spans[id].operation; });
  }

  /// In the order in which they were sent.
  SpanIds children(std::size_t id) const {
    return SpanIds(order_).subspan(first_child_[id], first_child_[id + 1] - first_child_[id]);
  }
  /// By operation.
  SpanIds roots() const { return children(spans_.size()); }

  /// Walks back from `to` to `from` along the `calls` that were being waited for: of parallel ones,
  /// that which returned last. Gives each, and the end of the wait for it, to `visit`; returns the
  /// time in which none was waited for.
  template <class Visitor>
  Duration walk_critical_path(SpanIds calls, Time from, Time to, Visitor visit) const {
    Duration own{0};
    for (;;) {
      // A call that returned just in time ranks above one that was still open (a hedge's loser).
      const auto rank = [&](std::uint32_t id) {
        return std::pair(std::min(spans_[id].returned, to), spans_[id].returned <= to);
      };
      while (!calls.empty() && spans_[calls.back()].sent >= to) {
        calls = calls.first(calls.size() - 1);
      }
      if (calls.empty()) return own + std::max(to - from, Duration::zero());
      std::uint32_t last = calls.front();
      for (const std::uint32_t id : calls) {
        if (rank(id) >= rank(last)) last = id;
      }
      const Time end = rank(last).first;
      own += to - end;
      visit(last, end);
      to = spans_[last].sent;
    }
  }

  /// Adds to `on_path` of the span's service, and of those behind it, up to `end`.
  void add_to_path(std::uint32_t id, Time end, std::vector<ServiceTimes>& services) const {
    const RequestSpan& span = spans_[id];
    if (span.arrived >= end) return;
    const Duration own =
        walk_critical_path(children(id), span.arrived, std::min(span.replied, end),
                           [&](std::uint32_t call, Time to) { add_to_path(call, to, services); });
    services[span.service].on_path += span.weight * seconds(own);
  }

  /// Of a span that was answered.
  void add_request(std::uint32_t id, ServiceTimes& times) const {
    const RequestSpan& span = spans_[id];
    const double own = seconds(
        walk_critical_path(children(id), span.arrived, span.replied, [](std::uint32_t, Time) {}));
    // Replicas wait and work in parallel, which can add up to more than the request took.
    const double jobs = seconds(span.waited + span.busy);
    const double queued = seconds(span.waited) * (jobs > own ? own / jobs : 1);
    times.requests += span.weight;
    times.in_queue += span.weight * queued;
    times.in_service += span.weight * (own - queued);
    times.in_calls += span.weight * (seconds(span.replied - span.arrived) - own);
  }

 private:
  std::span<const RequestSpan> spans_;
  std::vector<std::uint32_t> order_;        ///< by parent, the roots last
  std::vector<std::uint32_t> first_child_;  ///< by span: a position in `order_`
};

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

std::vector<LatencyBreakdown> break_down_latency(const History& history,
                                                 std::span<const RequestSpan> spans,
                                                 const std::vector<Phase>& phases,
                                                 std::size_t services) {
  std::vector<LatencyBreakdown> result(
      phases.size() + 1,
      {std::vector<ServiceTimes>(services), std::vector<double>(history.workloads.size())});
  const SpanTree tree(spans);
  for (std::uint32_t id = 0; id < spans.size(); ++id) {
    const RequestSpan& span = spans[id];
    if (span.replied == never || span.arrived > span.replied) continue;
    const auto phase = phase_at(phases, history.operations[span.operation].intended);
    if (phase) tree.add_request(id, result[*phase].services[span.service]);
  }
  for (SpanIds rest = tree.roots(); !rest.empty();) {
    const RequestSpan& first = spans[rest.front()];
    const SpanIds attempts{rest.begin(), std::ranges::find_if(rest, [&](std::uint32_t id) {
                             return spans[id].operation != first.operation;
                           })};
    rest = rest.subspan(attempts.size());
    const Operation& operation = history.operations[first.operation];
    const auto phase = phase_at(phases, operation.intended);
    if (!phase || operation.completed == never) continue;
    LatencyBreakdown& into = result[*phase];
    into.end_to_end[operation.workload] += first.weight * seconds(operation.latency());
    tree.walk_critical_path(
        attempts, operation.intended, operation.completed,
        [&](std::uint32_t id, Time end) { tree.add_to_path(id, end, into.services); });
  }
  for (std::size_t phase = 0; phase < phases.size(); ++phase) {
    add_breakdown(result.back(), result[phase]);
  }
  return result;
}

}  // namespace faultline
