#include "sim/run/metrics/outage.hpp"

#include <algorithm>
#include <cmath>
#include <deque>
#include <map>

#include "sim/core/statistics/interval.hpp"
#include "sim/run/metrics/stretch_finder.hpp"
#include "sim/run/metrics/tally.hpp"

namespace faultline {
namespace {

/// An answer that is this much later than `late` was held up, and not merely slow.
constexpr Duration stall = std::chrono::seconds(1);

Duration select_quantile(std::vector<Duration>& values, double p) {
  const auto rank = static_cast<std::ptrdiff_t>(nearest_rank(values.size(), p));
  std::nth_element(values.begin(), values.begin() + rank, values.end());
  return values[static_cast<std::size_t>(rank)];
}

/// Returns a latency quantile of the served operations, or nothing if none was served.
std::optional<Duration> latency_quantile(const ArrivalLog& operations, ArrivalRange range, double p,
                                         Time answered_by = never) {
  std::vector<Duration> latencies;
  for (std::size_t i = range.first; i < range.end; ++i) {
    const LoggedArrival operation = operations.items[i];
    if (operation.served && operation.completed <= answered_by)
      latencies.push_back(operation.latency());
  }
  return latencies.empty() ? std::nullopt : std::optional(select_quantile(latencies, p));
}

/// A period without any answer.
struct AnswerGap {
  Time from{};
  Time to{};
};

/// The gaps of at least `shortest_outage`. Answers come nearly in order, so that merging them into
/// runs as they come is cheaper than sorting them.
[[gnu::flatten, gnu::noinline]] void find_gaps(const ArrivalLog& operations,
                                               SpillVector<AnswerGap>& gaps) {
  struct Run {
    Time first;
    Time last;
  };
  std::deque<Run> runs;
  Time previous{};
  const auto close_first_run = [&] {
    const Run& run = runs.front();
    if (run.first - previous >= shortest_outage) gaps.push_back({previous, run.first});
    previous = run.last;
    runs.pop_front();
  };
  for (const LoggedArrival& operation : operations.items) {
    if (!operation.served) continue;
    // No later operation is answered before this one was to start.
    while (!runs.empty() && operation.intended - runs.front().last >= shortest_outage) {
      close_first_run();
    }
    const Time at = operation.completed;
    const auto next = runs.empty() || runs.back().first <= at
                          ? runs.end()
                          : std::ranges::upper_bound(runs, at, {}, &Run::first);
    if (next != runs.begin() && at - std::prev(next)->last < shortest_outage) {
      std::prev(next)->last = std::max(std::prev(next)->last, at);
    } else {
      runs.insert(next, {at, at});
    }
  }
  while (!runs.empty()) close_first_run();
  gaps.push_back({previous, never});
}

/// How the operations fared that started right before and right after a gap.
struct Surroundings {
  double harm_before = 0;      ///< the chance that one failed or was late
  double harm_after = 0;       ///< The same chance after the gap, up to the next fault.
  Duration median_latency{0};  ///< the higher one
};

/// The share of failures in `near`. More than half may be another outage, which explains nothing;
/// unless they alternate with answers throughout `wide`, as when most shards are down.
double chance_of_failure(const ArrivalLog& operations, ArrivalRange near, ArrivalRange wide) {
  const double share = failure_share(operations, near, never);
  if (share == 0) return 0;
  std::size_t answers = 0;
  std::size_t relapses = 0;
  for (std::size_t i = wide.first; i + 1 < wide.end; ++i) {
    if (!operations.items[i].served) continue;
    ++answers;
    if (!operations.items[i + 1].served) ++relapses;
  }
  const bool alternates = relapses >= 3 && 2 * relapses >= answers;
  return alternates ? failure_share(operations, wide, never) : std::min(share, 0.5);
}

Surroundings surroundings_of(const ArrivalLog& operations, const AnswerGap& gap, Duration late,
                             std::span<const FaultSpan> faults) {
  constexpr std::size_t sample = 30;
  const ArrivalRange within = intended_in(operations, gap.from, gap.to);
  const auto last = [&](std::size_t count) {
    return ArrivalRange{within.first - std::min(count, within.first), within.first};
  };
  const auto fault = std::ranges::upper_bound(faults, gap.to, {}, &FaultSpan::from);
  const std::size_t end =
      intended_in(operations, gap.to, fault == faults.end() ? never : fault->from).end;
  const auto next = [&](std::size_t count) {
    return ArrivalRange{within.end, std::min(within.end + count, end)};
  };
  const ArrivalRange before = last(sample);
  const ArrivalRange after = next(sample);
  const auto late_share = [&](ArrivalRange range) {
    double count = 0;
    for (std::size_t i = range.first; i < range.end; ++i) {
      const LoggedArrival operation = operations.items[i];
      if (operation.latency() > late + (gap.to == never ? Duration{0} : gap.to - gap.from)) ++count;
    }
    return count / sample;
  };
  const auto harm = [&](ArrivalRange near, ArrivalRange wide) {
    return std::max(chance_of_failure(operations, near, wide), std::min(late_share(near), 0.5));
  };
  return {harm(before, last(4 * sample)), harm(after, next(4 * sample)),
          std::max(latency_quantile(operations, before, 0.5, gap.from),
                   latency_quantile(operations, after, 0.5))
              .value_or(Duration::zero())};
}

/// A gap in which operations failed or were late, with the operations that it affected.
struct SuspectGap {
  AnswerGap gap;
  Surroundings around;
  Outage outage{never, Time{}};
  double suffered = 0;
  bool explains_any = false;  ///< one of them failed, or spent half its time in the gap

  void add(const LoggedArrival& operation, Duration late) {
    const Duration held = std::max(late, around.median_latency + shortest_outage);
    const Time from = std::max(operation.intended, gap.from);
    const Time to = std::min(operation.completed, gap.to);
    if (operation.served && to - from <= held) return;
    outage.from = std::min(outage.from, from);
    outage.to = std::max(outage.to, to);
    // While one shard holds its requests, they span every pause between the answers of the others.
    const bool is_within = 2 * (to - from) >= operation.latency();
    if (gap.from - operation.intended <= late || is_within) ++suffered;
    explains_any = explains_any || is_within || !operation.served;
  }
};

/// Calls `judge` for each such gap in order. A failure belongs to the gap in which its operation
/// started, and a late answer to every gap through which the client waited.
template <class Judge>
void for_each_suspect_gap(const ArrivalLog& operations, Duration late,
                          std::span<const FaultSpan> faults, const Judge& judge) {
  ScratchVector<AnswerGap> gaps(operations.limit);
  find_gaps(operations, gaps.items);
  auto next = gaps.items.begin();
  const std::size_t count = gaps.items.size();
  std::deque<SuspectGap> open;  // the gaps before `next` that are not over
  for (const LoggedArrival& operation : operations.items) {
    if (operation.served && operation.latency() <= late) continue;
    for (; !open.empty() && open.front().gap.to <= operation.intended; open.pop_front()) {
      judge(open.front());
    }
    const Time until = operation.served ? operation.completed - late : operation.intended;
    for (; next.index() < count && next->from <= until; ++next) {
      if (next->to > operation.intended)
        open.push_back({*next, surroundings_of(operations, *next, late, faults)});
    }
    for (SuspectGap& suspect : open) {
      if (suspect.gap.from > until) break;
      suspect.add(operation, late);
    }
  }
  for (const SuspectGap& suspect : open) judge(suspect);
}

/// Where requests are few, a service that is merely slow, or that fails some of them, leaves gaps
/// too. So a gap is an outage only if more operations suffered in a row than its surroundings
/// explain. Where a fault began, less evidence is enough.
std::optional<Outage> outage_in(const SuspectGap& suspect, Duration late,
                                std::span<const FaultSpan> faults) {
  const Surroundings& around = suspect.around;
  const double suffered = suspect.suffered;
  Outage outage = suspect.outage;
  if (suffered < (suspect.explains_any ? 1 : 2)) return std::nullopt;
  const auto fault =
      std::ranges::lower_bound(faults, suspect.gap.from - late, {}, &FaultSpan::from);
  const bool at_fault = fault != faults.end() && fault->from < outage.to;
  const double by_chance =
      std::pow(std::max(at_fault ? 0 : around.harm_before, around.harm_after), suffered);
  const bool is_brief = outage.length() < std::chrono::seconds(1);
  const bool certain =
      at_fault ? by_chance < (is_brief ? 1e-4 : 0.05) : suffered >= 3 && by_chance < 1e-6;
  if (!certain) return std::nullopt;
  // Until the fault, an operation that it caught in flight was only taking its usual time.
  if (at_fault && fault->from > outage.from && fault->from - outage.from < late) {
    outage.from = fault->from;
  }
  return outage;
}

/// Returns when clients were served again after a fault at `from`: at the end of the last outage or
/// period of failed or stalled operations. Returns nothing if they were not by `to`.
std::optional<Time> recovered_at(const ArrivalLog& operations, std::span<const Outage> outages,
                                 double tolerated, Duration late, Time from, Time to,
                                 bool next_fault, std::span<const Time> elections) {
  Time recovered = from;
  for (const Outage& outage : outages) {
    if (outage.to <= from || outage.from >= to) continue;
    if (outage.ongoing) return std::nullopt;
    recovered = std::max(recovered, outage.to);
  }
  const ArrivalRange window = intended_in(operations, from, to);
  StretchFinder finder(tolerated, std::chrono::seconds(1));
  for (std::size_t i = window.first; i < window.end; ++i) {
    const LoggedArrival operation = operations.items[i];
    // Requests that the next fault caught in flight do not count against this one.
    const bool is_bad = !operation.served || operation.latency() > late + stall;
    if (!is_bad || operation.completed < to || !next_fault || operation.intended < to - late) {
      finder.add(operation.intended, is_bad);
    }
  }
  const std::vector<BadStretch> stretches = std::move(finder).finish(elections);
  std::uint64_t worst = 0;
  for (const BadStretch& stretch : stretches) worst = std::max(worst, stretch.affected);
  for (const BadStretch& stretch : stretches) {
    // Long after the fault, a few failures are chance, unless they are new and like its others.
    const bool is_stray = stretch.from - from >= late && stretch.excess < 3;
    const bool is_chance =
        is_stray && (tolerated > tolerated_failures || 20 * stretch.affected < worst);
    if (stretch.to <= recovered || is_chance) continue;
    if (stretch.ongoing && !is_stray) return std::nullopt;
    // The last that stalled began that long before all were released.
    const LoggedArrival last = operations.items[intended_in(operations, stretch.to, to).first];
    recovered = last.served ? std::min(last.completed, stretch.to + late + stall) : stretch.to;
    if (recovered > to) return std::nullopt;
  }
  return recovered;
}

Duration late_among_first(const ArrivalLog& operations, std::size_t size) {
  constexpr std::size_t max_sample = 500;  // This limit applies to each part.
  const std::size_t parts = std::clamp<std::size_t>(size / 20, 4, 32);
  std::multimap<double, Duration> by_failures;
  for (std::size_t part = 0; part < parts; ++part) {
    const std::size_t first = size * part / parts;
    const ArrivalRange range{first, std::min(size * (part + 1) / parts, first + max_sample)};
    if (const auto tail = latency_quantile(operations, range, 0.99))
      by_failures.emplace(failure_share(operations, range, never), *tail);
  }
  // A part in which the slow requests failed, and only cache hits were served, is not calm.
  std::vector<Duration> tails;
  for (const auto& [failed, tail] : by_failures) {
    if (failed <= by_failures.begin()->first + 0.1) tails.push_back(tail);
  }
  return shortest_outage + (tails.empty() ? Duration::zero() : 2 * select_quantile(tails, 0.25));
}

}  // namespace

Duration late_threshold(const ArrivalLog& operations) {
  return late_among_first(operations, operations.items.size());
}

Duration deadline_of(const ArrivalLog& operations, Time first_fault) {
  const std::size_t calm = intended_in(operations, Time{}, first_fault).end;
  return std::max(default_deadline, late_among_first(operations, calm));
}

std::vector<Outage> find_outages(const ArrivalLog& operations, std::span<const FaultSpan> faults,
                                 Time from, Time to) {
  const Duration late = late_threshold(operations);
  std::vector<Outage> outages;
  for_each_suspect_gap(operations, late, faults, [&](const SuspectGap& suspect) {
    const auto outage = outage_in(suspect, late, faults);
    if (!outage || outage->length() < shortest_outage) return;
    if (outage->to <= from || outage->from >= to) return;
    outages.push_back(
        {std::max(outage->from, from), std::min(outage->to, to), suspect.gap.to > to});
  });
  return outages;
}

std::vector<Recovery> find_recoveries(const ArrivalLog& operations, std::span<const Outage> outages,
                                      std::span<const FaultSpan> faults, Time from, Time to,
                                      std::span<const Time> elections) {
  std::vector<Recovery> recoveries;
  if (faults.empty()) return recoveries;
  const Duration late = late_threshold(operations);
  const Time calm_until = faults.front().from;
  const double usual = failure_share(operations, intended_in(operations, from, calm_until),
                                     calm_until, late + stall);
  const double tolerated = std::min(2 * usual + tolerated_failures, (1 + usual) / 2);
  for (std::size_t span = 0; span < faults.size(); ++span) {
    const FaultSpan& fault = faults[span];
    if (fault.from < from || fault.from >= to) continue;
    const auto next = std::ranges::upper_bound(faults, fault.from, {}, &FaultSpan::from);
    const Time end = next == faults.end() ? to : std::min(to, next->from);
    // Clients that sent nothing have nothing to recover from.
    const auto touches = [&](const Outage& each) {
      return each.to > fault.from && each.from < end;
    };
    if (intended_in(operations, fault.from, end).size() == 0 &&
        std::ranges::none_of(outages, touches)) {
      continue;
    }
    const auto at =
        recovered_at(operations, outages, tolerated, late, fault.from, end, end < to, elections);
    recoveries.push_back({span, at ? std::optional(*at - fault.from) : std::nullopt});
  }
  return recoveries;
}

}  // namespace faultline
