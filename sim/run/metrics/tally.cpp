#include "sim/run/metrics/tally.hpp"

#include <algorithm>
#include <span>

namespace faultline {

void OutcomeCounts::count(const Operation& operation, Duration deadline) {
  if (is_served(operation, deadline)) ++served;
  attempts += operation.attempts;
  count(operation.outcome, operation.degraded);
}

void OutcomeCounts::count(const OutcomeCounts& other) {
  operations += other.operations;
  ok += other.ok;
  degraded += other.degraded;
  failed += other.failed;
  unknown += other.unknown;
  served += other.served;
  attempts += other.attempts;
}

std::optional<double> OutcomeCounts::by_operation(std::uint64_t count) const {
  if (operations == 0) return std::nullopt;
  return static_cast<double>(count) / static_cast<double>(operations);
}

void StalenessTally::add(Duration by, std::uint64_t versions) {
  ++stale;
  time_total += seconds(by);
  time_max = std::max(time_max, seconds(by));
  versions_total += versions;
  versions_max = std::max(versions_max, versions);
}

std::optional<double> StalenessTally::fraction() const {
  if (reads == 0) return std::nullopt;
  return static_cast<double>(stale) / static_cast<double>(reads);
}

void QueryTally::add(const QueryAnswer& answer) {
  ++queries;
  incomplete += answer.missed > 0 ? 1 : 0;
  outdated += answer.outdated > 0 ? 1 : 0;
  missed_rows += answer.missed;
  outdated_rows += answer.outdated;
  longest = std::max(longest, answer.behind);
}

std::optional<double> QueryTally::fraction(std::uint64_t some) const {
  if (queries == 0) return std::nullopt;
  return static_cast<double>(some) / static_cast<double>(queries);
}

std::optional<std::size_t> phase_at(const std::vector<Phase>& phases, Time instant) {
  if (!phases.empty() && instant >= phases[0].from && instant < phases[0].to) return 0;
  const auto next = std::upper_bound(phases.begin(), phases.end(), instant,
                                     [](Time t, const Phase& phase) { return t < phase.from; });
  if (next == phases.begin()) return std::nullopt;
  const auto phase = std::prev(next);
  if (instant >= phase->to) return std::nullopt;
  return static_cast<std::size_t>(phase - phases.begin());
}

std::optional<std::size_t> phase_of(const std::vector<Phase>& phases, const Operation& operation,
                                    Duration late, const std::vector<bool>& harmless) {
  const auto own = phase_at(phases, operation.intended);
  if (!own || operation.completed == never || operation.completed < phases[*own].to) return own;
  // What starts during a harmful fault may fail of that one, whichever other begins meanwhile.
  if (!phases[*own].active.empty() && (harmless.empty() || !harmless[*own])) return own;
  for (std::size_t next = *own + 1; next < phases.size(); ++next) {
    if (operation.completed < phases[next].from) break;
    const bool fault_begins = !std::ranges::includes(phases[next - 1].active, phases[next].active);
    if (fault_begins && caught_in_flight(operation, phases[next].from, late)) return next;
  }
  return own;
}

namespace {

/// The operations of one phase, side, region and kind. Each belongs to the populations of its side,
/// of its region, of its kind and of all, in its phase and in all phases.
struct Cell {
  OutcomeCounts counts;
  std::uint64_t answered_gets = 0;
  LatencyCollector latencies;
  /// Operations that ended ok in time and in the phase, as nearly all do. The counts above lack
  /// them.
  std::uint64_t plain = 0;
};

void count_completion(const Operation& operation, const std::vector<Phase>& phases,
                      std::vector<PhaseTally>& tallies) {
  if (!got_reply(operation)) return;
  const auto phase = phase_at(phases, operation.completed);
  if (!phase) return;
  for (PhaseTally* tally : {&tallies[*phase], &tallies.back()}) {
    ++(operation.answered() ? tally->answers : tally->refusals);
    if (operation.answered()) ++tally->answers_by_kind[operation.kind];
  }
}

/// Where an operation's cell is among those of its phase.
struct CellLayout {
  const Sides& sides;
  std::size_t regions;
  std::size_t kinds;

  std::size_t size() const {
    return std::max<std::size_t>(1, sides.names.size()) * regions * kinds;
  }
  std::size_t of(const Operation& operation) const {
    return (sides.of(operation) * regions + operation.region) * kinds +
           static_cast<std::size_t>(operation.kind);
  }
};

/// Counts the workload's plain operations of one phase, up to its first other operation.
[[gnu::flatten, gnu::noinline]] void count_plain(SpillVector<Operation>::Iterator& next,
                                                 std::size_t end, std::uint16_t workload,
                                                 const Phase& phase, Duration deadline,
                                                 std::span<Cell> cells, CellLayout layout) {
  for (; next.index() < end; ++next) {
    const Operation& operation = *next;
    if (operation.workload != workload) continue;
    if (operation.outcome != Outcome::ok || operation.error != Error::none || operation.part ||
        operation.degraded || !lies_within(operation, phase) || operation.latency() > deadline) {
      return;
    }
    Cell& cell = cells[layout.of(operation)];
    ++cell.plain;
    cell.counts.attempts += operation.attempts;
    cell.latencies.add(operation.latency());
  }
}

}  // namespace

std::vector<PhaseTally> tally_phases(const RunHistory& history, std::uint16_t workload,
                                     const std::vector<Phase>& phases, Duration late,
                                     const std::vector<bool>& harmless, const Deadlines& deadlines,
                                     const OperationFilter& only) {
  const Sides& sides = deadlines.sides;
  std::vector<PhaseTally> tallies(phases.size() + 1);
  const std::size_t regions = std::max<std::size_t>(1, history.regions.size());
  const std::size_t kinds = known_operation_kinds();
  const CellLayout layout{sides, regions, kinds};
  std::vector<Cell> cells(phases.size() * layout.size(),
                          {{}, 0, LatencyCollector(history.large())});
  const std::size_t end = phases.empty() ? 0 : history.operations.size();
  std::size_t latest = 0;
  for (auto next = history.operations.begin(); next.index() < end; ++next) {
    if (!only) {
      count_plain(next, end, workload, phases[latest], deadlines.usual,
                  std::span(cells).subspan(latest * layout.size()), layout);
    } else if (next->workload != workload || !only(next.index())) {
      continue;
    }
    if (next.index() == end) break;
    const Operation& operation = *next;
    const bool read_data = operation.reads() && operation.outcome == Outcome::ok;
    if (operation.part && !read_data) continue;
    if (!operation.part) count_completion(operation, phases, tallies);
    const auto phase = phase_of(phases, operation, late, harmless);
    if (!phase) continue;
    latest = *phase;
    const std::size_t place = *phase * layout.size() + layout.of(operation);
    if (read_data) ++cells[place].answered_gets;
    if (operation.part) continue;
    cells[place].counts.count(operation, deadlines.of(operation));
    if (operation.intended < phases[*phase].from) {
      ++tallies[*phase].in_flight_at_fault;
      ++tallies.back().in_flight_at_fault;
    }
    if (operation.answered()) cells[place].latencies.add(operation.latency());
  }
  for (std::size_t place = 0; place < cells.size(); ++place) {
    Cell& cell = cells[place];
    const auto kind = static_cast<OperationKind>(place % kinds);
    const auto region = static_cast<std::uint32_t>(place / kinds % regions);
    const std::size_t side = place % layout.size() / kinds / regions;
    cell.counts.operations += cell.plain;
    cell.counts.ok += cell.plain;
    cell.counts.served += cell.plain;
    if (kind == OperationKind::get) cell.answered_gets += cell.plain;
    const Latencies latencies = cell.latencies.take();
    for (PhaseTally* tally : {&tallies[place / layout.size()], &tallies.back()}) {
      tally->answers += cell.plain;
      tally->answered_gets += cell.answered_gets;
      if (cell.counts.operations == 0) continue;
      tally->answers_by_kind[kind] += cell.plain;
      Tally* const of_side = sides.names.empty() ? nullptr : &tally->sides[sides.names[side]];
      Tally* const of_both = regions == 1 ? nullptr : &tally->kinds_by_region[{region, kind}];
      for (Tally* each :
           {&tally->all, &tally->kinds[kind], &tally->regions[region], of_side, of_both}) {
        if (each == nullptr) continue;
        each->count(cell.counts);
        each->latencies.add(latencies);
      }
    }
  }
  return tallies;
}

}  // namespace faultline
