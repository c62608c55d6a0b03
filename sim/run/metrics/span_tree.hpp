// The spans of sampled requests as trees, and the critical path through them.
#pragma once

#include <algorithm>
#include <cstdint>
#include <numeric>
#include <span>
#include <utility>
#include <vector>

#include "sim/run/metrics/radix_sort.hpp"
#include "sim/run/metrics/request_sampler.hpp"

namespace faultline {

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
    radix_sort(std::span(order_).subspan(first_child_[spans.size()]),
               [&](std::uint32_t id) { return std::int64_t{spans[id].operation}; });
  }

  /// In the order in which they were sent.
  SpanIds children(std::size_t id) const {
    return SpanIds(order_).subspan(first_child_[id], first_child_[id + 1] - first_child_[id]);
  }
  /// By operation.
  SpanIds roots() const { return children(spans_.size()); }

  /// Walks back from `to` to `from` along the awaited `calls`. Among parallel calls it follows the
  /// last to return. Passes each call and the end of its wait to `visit`, and returns the time in
  /// which no call was awaited.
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

  /// Gives `visit` the attempts of each operation.
  template <class Visitor>
  void for_each_operation(Visitor visit) const {
    for (SpanIds rest = roots(); !rest.empty();) {
      const OperationId operation = spans_[rest.front()].operation;
      const SpanIds attempts{rest.begin(), std::ranges::find_if(rest, [&](std::uint32_t id) {
                               return spans_[id].operation != operation;
                             })};
      rest = rest.subspan(attempts.size());
      visit(attempts);
    }
  }

 protected:
  std::span<const RequestSpan> spans_;

 private:
  std::vector<std::uint32_t> order_;        ///< by parent, the roots last
  std::vector<std::uint32_t> first_child_;  ///< by span: a position in `order_`
};

}  // namespace faultline
