#include "sim/run/metrics/outage.hpp"

#include <algorithm>
#include <cmath>

#include "sim/core/statistics/interval.hpp"
#include "sim/run/metrics/tally.hpp"

namespace faultline {
namespace {

/// The operations that were to start in [from, to).
OperationIds intended_in(const RunHistory& history, OperationIds operations, Time from, Time to) {
  const auto intended = [&](OperationId id) { return history.operations[id].intended; };
  const auto first = std::ranges::lower_bound(operations, from, {}, intended);
  return {first, std::ranges::lower_bound(first, operations.end(), to, {}, intended)};
}

Duration select_quantile(std::vector<Duration>& values, double p) {
  const auto rank = static_cast<std::ptrdiff_t>(nearest_rank(values.size(), p));
  std::nth_element(values.begin(), values.begin() + rank, values.end());
  return values[static_cast<std::size_t>(rank)];
}

/// A stretch without any answer, and the operations that suffered in it.
struct AnswerGap {
  Time from{};
  Time to{};
  std::vector<OperationId> suspects;
};

/// The gaps of at least `shortest_outage`. Answers come nearly in order, so that merging them into
/// runs as they come is cheaper than sorting them.
std::vector<AnswerGap> gaps_between_answers(const RunHistory& history, OperationIds operations) {
  struct Run {
    Time first;
    Time last;
  };
  std::vector<Run> runs;
  for (const OperationId id : operations) {
    if (!was_served(history.operations[id])) continue;
    const Time at = history.operations[id].completed;
    const auto next = runs.empty() || runs.back().first <= at
                          ? runs.end()
                          : std::ranges::upper_bound(runs, at, {}, &Run::first);
    if (next != runs.begin() && at - std::prev(next)->last < shortest_outage) {
      std::prev(next)->last = std::max(std::prev(next)->last, at);
    } else {
      runs.insert(next, {at, at});
    }
  }
  std::vector<AnswerGap> gaps;
  Time previous{};
  for (const Run& run : runs) {
    if (run.first - previous >= shortest_outage) gaps.push_back({previous, run.first, {}});
    previous = run.last;
  }
  gaps.push_back({previous, never, {}});
  return gaps;
}

/// A failure belongs to the gap in which its operation started, a late answer to each gap through
/// which it was awaited.
void assign_suspects(const RunHistory& history, OperationIds operations, Duration late,
                     std::vector<AnswerGap>& gaps) {
  for (const OperationId id : operations) {
    const Operation& operation = history.operations[id];
    if (was_served(operation) && operation.latency() <= late) continue;
    const Time until = was_served(operation) ? operation.completed - late : operation.intended;
    for (auto gap = std::ranges::upper_bound(gaps, operation.intended, {}, &AnswerGap::to);
         gap != gaps.end() && gap->from <= until; ++gap) {
      gap->suspects.push_back(id);
    }
  }
}

/// Of the operations that were over before `completed_by`.
double failure_share(const RunHistory& history, OperationIds operations, Time completed_by) {
  double completed = 0;
  double failed = 0;
  for (const OperationId id : operations) {
    if (history.operations[id].completed >= completed_by) continue;
    ++completed;
    if (!was_served(history.operations[id])) ++failed;
  }
  return completed == 0 ? 0 : failed / completed;
}

/// How the operations fared that started right before and right after a gap.
struct Surroundings {
  double failures_before = 0;  ///< as a share
  double failures_after = 0;
  Duration median_latency_after{0};
};

Surroundings surroundings_of(const RunHistory& history, OperationIds operations,
                             const AnswerGap& gap) {
  constexpr std::size_t sample = 30;
  OperationIds before = intended_in(history, operations, Time{}, gap.from);
  OperationIds after = intended_in(history, operations, gap.to, never);
  before = before.last(std::min(sample, before.size()));
  after = after.first(std::min(sample, after.size()));
  std::vector<Duration> latencies;
  for (const OperationId id : after) {
    if (was_served(history.operations[id])) latencies.push_back(history.operations[id].latency());
  }
  return {failure_share(history, before, never), failure_share(history, after, never),
          latencies.empty() ? Duration::zero() : select_quantile(latencies, 0.5)};
}

/// Where requests are few, a service that is merely slow, or that fails some of them, leaves gaps
/// too. So a gap is an outage only if more operations suffered in a row than its surroundings
/// explain. Where a fault began, little evidence is enough.
std::optional<Outage> outage_in(const RunHistory& history, const AnswerGap& gap,
                                Surroundings around, Duration late,
                                std::span<const FaultSpan> faults) {
  const Duration held = std::max(late, around.median_latency_after + shortest_outage);
  Outage outage{never, Time{}};
  double suffered = 0;
  for (const OperationId id : gap.suspects) {
    const Operation& operation = history.operations[id];
    const Time from = std::max(operation.intended, gap.from);
    const Time to = std::min(operation.completed, gap.to);
    if (was_served(operation) && to - from <= held) continue;
    outage.from = std::min(outage.from, from);
    outage.to = std::max(outage.to, to);
    ++suffered;
  }
  if (suffered == 0) return std::nullopt;
  const auto fault = std::ranges::lower_bound(faults, gap.from - late, {}, &FaultSpan::from);
  const bool at_fault = fault != faults.end() && fault->from < outage.to;
  const auto by_chance = [&](double share) { return std::pow(std::min(share, 0.5), suffered); };
  const bool certain =
      at_fault ? by_chance(around.failures_after) < 0.05
               : suffered >= 3 &&
                     by_chance(std::max(around.failures_before, around.failures_after)) < 1e-6;
  if (!certain) return std::nullopt;
  // Until the fault, an operation that it caught in flight was only taking its usual time.
  if (at_fault && fault->from > outage.from && fault->from - outage.from < late) {
    outage.from = fault->from;
  }
  return outage;
}

/// When clients were served again after a fault at `from`; none if not by `to`. Failures end where
/// their running excess over the `tolerated` share peaks (a CUSUM change point).
std::optional<Time> recovered_at(const RunHistory& history, OperationIds operations,
                                 std::span<const Outage> outages, double tolerated, Time from,
                                 Time to) {
  Time recovered = from;
  for (const Outage& outage : outages) {
    if (outage.to <= from || outage.from >= to) continue;
    if (outage.ongoing) return std::nullopt;
    recovered = std::max(recovered, outage.to);
  }
  const OperationIds window = intended_in(history, operations, from, to);
  if (window.empty() && recovered == from) return std::nullopt;
  double failures = 0;
  double peak = 0;
  double failures_at_peak = 0;
  std::size_t up_to_peak = 0;
  for (std::size_t i = 0; i < window.size(); ++i) {
    if (was_served(history.operations[window[i]])) continue;
    const double excess = ++failures - tolerated * static_cast<double>(i + 1);
    if (excess <= peak) continue;
    peak = excess;
    failures_at_peak = failures;
    up_to_peak = i + 1;
  }
  if (up_to_peak == 0) return recovered;
  const Time last_failure = history.operations[window[up_to_peak - 1]].intended;
  if (last_failure <= recovered) return recovered;
  // The quiet that follows has to be long enough for several more failures at the same rate.
  const double expected = failures_at_peak / static_cast<double>(up_to_peak) *
                          static_cast<double>(window.size() - up_to_peak);
  return expected < 5 ? std::nullopt : std::optional(last_failure);
}

}  // namespace

Duration late_threshold(const RunHistory& history, OperationIds operations) {
  constexpr std::size_t max_sample = 500;  // of each part
  const std::size_t parts = std::clamp<std::size_t>(operations.size() / 20, 4, 32);
  std::vector<Duration> tails;
  std::vector<Duration> latencies;
  for (std::size_t part = 0; part < parts; ++part) {
    const std::size_t first = operations.size() * part / parts;
    const std::size_t end = std::min(operations.size() * (part + 1) / parts, first + max_sample);
    latencies.clear();
    for (const OperationId id : operations.subspan(first, end - first)) {
      if (was_served(history.operations[id])) latencies.push_back(history.operations[id].latency());
    }
    if (!latencies.empty()) tails.push_back(select_quantile(latencies, 0.99));
  }
  return shortest_outage + (tails.empty() ? Duration::zero() : 2 * select_quantile(tails, 0.25));
}

std::vector<Outage> find_outages(const RunHistory& history, OperationIds operations,
                                 std::span<const FaultSpan> faults, Time from, Time to) {
  const Duration late = late_threshold(history, operations);
  std::vector<AnswerGap> gaps = gaps_between_answers(history, operations);
  assign_suspects(history, operations, late, gaps);
  std::vector<Outage> outages;
  for (const AnswerGap& gap : gaps) {
    if (gap.suspects.empty()) continue;
    const auto outage =
        outage_in(history, gap, surroundings_of(history, operations, gap), late, faults);
    if (!outage || outage->length() < shortest_outage) continue;
    if (outage->to <= from || outage->from >= to) continue;
    outages.push_back({std::max(outage->from, from), std::min(outage->to, to), gap.to > to});
  }
  return outages;
}

std::vector<Recovery> find_recoveries(const RunHistory& history, OperationIds operations,
                                      std::span<const Outage> outages,
                                      std::span<const FaultSpan> faults, Time from, Time to) {
  std::vector<Recovery> recoveries;
  if (faults.empty()) return recoveries;
  const Time calm_until = faults.front().from;
  const double usual =
      failure_share(history, intended_in(history, operations, from, calm_until), calm_until);
  const double tolerated = std::min(2 * usual + 0.01, (1 + usual) / 2);
  for (std::size_t span = 0; span < faults.size(); ++span) {
    const FaultSpan& fault = faults[span];
    if (fault.from < from || fault.from >= to) continue;
    const auto next = std::ranges::upper_bound(faults, fault.from, {}, &FaultSpan::from);
    const Time end = next == faults.end() ? to : std::min(to, next->from);
    // If clients recovered while the fault lasted, trouble at its end is another matter.
    auto at =
        recovered_at(history, operations, outages, tolerated, fault.from, std::min(fault.to, end));
    if (!at && fault.to < end) {
      at = recovered_at(history, operations, outages, tolerated, fault.from, end);
    }
    recoveries.push_back({span, at ? std::optional(*at - fault.from) : std::nullopt});
  }
  return recoveries;
}

}  // namespace faultline
