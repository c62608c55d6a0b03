// What became of a population of operations: the figures that every table and chart starts from.
//
// An operation belongs to the phase or interval in which its workload wanted it to start, unless
// a fault caught it in flight (phase_of). Those that were still open at the end of the run count as
// unknown.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/check/consistency/query_answers.hpp"
#include "sim/check/history/run_history.hpp"
#include "sim/run/metrics/arrival_log.hpp"
#include "sim/run/metrics/deadlines.hpp"
#include "sim/run/metrics/latency.hpp"
#include "sim/scenario/fault/settings.hpp"

namespace faultline {

/// Whether the service dealt with the operation. A transaction that lost a conflict was served.
inline bool was_served(const Operation& operation) {
  return operation.answered() || operation.error == Error::conflict ||
         operation.error == Error::mismatch;
}

/// The definition of "served" for every command.
inline bool is_served(const Operation& operation, Duration deadline = default_deadline) {
  return was_served(operation) && operation.latency() <= deadline;
}

/// Counts by outcome.
struct OutcomeCounts {
  std::uint64_t operations = 0;
  std::uint64_t ok = 0;        ///< answered with all that was asked for
  std::uint64_t degraded = 0;  ///< or with less
  std::uint64_t failed = 0;
  std::uint64_t unknown = 0;
  std::uint64_t served = 0;  ///< see is_served()
  std::uint64_t attempts = 0;

  void count(const Operation& operation, Duration deadline = default_deadline);
  /// Leaves `served` and `attempts` to the caller.
  void count(Outcome outcome, bool is_degraded) {
    ++operations;
    if (is_degraded) {
      ++degraded;
    } else if (outcome == Outcome::ok) {
      ++ok;
    } else {
      ++(outcome == Outcome::failed ? failed : unknown);
    }
  }
  void count(const OutcomeCounts& other);
  std::uint64_t answered() const { return ok + degraded; }
  /// The share of operations that were answered; none if there were no operations.
  std::optional<double> success_fraction() const { return by_operation(answered()); }
  std::optional<double> availability() const { return by_operation(served); }
  /// `count` / operations.
  std::optional<double> by_operation(std::uint64_t count) const;
};

struct Tally : OutcomeCounts {
  Latencies latencies;  ///< of the operations that were answered
};

/// Stale reads of a population (see check/consistency/staleness.hpp for what stale means).
struct StalenessTally {
  std::uint64_t reads = 0;  ///< that ended ok and could be judged
  std::uint64_t stale = 0;
  std::uint64_t inverted = 0;
  double time_total = 0;  ///< seconds, over the stale ones
  double time_max = 0;
  std::uint64_t versions_total = 0;
  std::uint64_t versions_max = 0;

  void add(Duration by, std::uint64_t versions);
  std::optional<double> fraction() const;
};

/// What queries of a population missed, and what they showed that was not so any more (see
/// check/consistency/query_answers.hpp).
struct QueryTally {
  std::uint64_t queries = 0;  ///< that ended ok and could be judged
  std::uint64_t incomplete = 0;
  std::uint64_t outdated = 0;
  std::uint64_t missed_rows = 0;
  std::uint64_t outdated_rows = 0;
  Duration longest{0};  ///< for which a row that was missed had been there

  void add(const QueryAnswer& answer);
  /// `some` of the queries; none if there were no queries.
  std::optional<double> fraction(std::uint64_t some) const;
};

/// All figures of one workload in one phase.
struct PhaseTally {
  Tally all;
  std::map<OperationKind, Tally> kinds;
  std::map<std::uint32_t, Tally> regions;  ///< by index into History::regions
  std::map<std::pair<std::uint32_t, OperationKind>, Tally>
      kinds_by_region;                 ///< if there are several regions
  std::map<std::string, Tally> sides;  ///< by name
  std::map<std::string, Tally> tenants;
  std::uint64_t answered_gets = 0;  ///< those that are parts of others included
  StalenessTally staleness;
  QueryTally queries;
  std::uint64_t read_backs = 0;  ///< see own_writes.hpp
  std::uint64_t missed_own_writes = 0;
  std::optional<std::uint64_t> write_skews;
  std::uint64_t rereads = 0;
  std::uint64_t backward_reads = 0;
  std::uint64_t lost_updates = 0;
  std::uint64_t rolled_back_writes = 0;
  std::uint64_t discarded_writes = 0;
  std::uint64_t in_flight_at_fault = 0;  ///< operations that started in an earlier phase
  /// Answers that arrived in the phase, whenever their operations started; and the refusals.
  std::uint64_t answers = 0;
  std::uint64_t refusals = 0;
  std::map<OperationKind, std::uint64_t> answers_by_kind;
};

/// Which of `phases` an instant lies in; nothing outside all of them (during the warm-up). Phases
/// ascend.
std::optional<std::size_t> phase_at(const std::vector<Phase>& phases, Time instant);

/// Whether the service said yes or no. Its host's refusal of a connection is no reply.
inline bool got_reply(const Operation& operation) {
  return operation.outcome != Outcome::unknown && operation.error != Error::connection_refused;
}

/// Whether the operation was in flight at `fault`, and then failed or took longer than `late`.
inline bool caught_in_flight(const Operation& operation, Time fault, Duration late) {
  return operation.invoked < fault && fault <= operation.completed &&
         operation.completed != never && (!was_served(operation) || operation.latency() > late);
}

/// Whether the operation was to start in the phase and ended in it, so that it surely counts there.
inline bool lies_within(const Operation& operation, const Phase& phase) {
  return phase.from <= operation.intended && operation.completed < phase.to;
}

/// The phase in which an operation counts: that in which it was to start, or that of the fault
/// which caught it in flight. `harmless`: by phase, whether nothing failed there despite a fault.
std::optional<std::size_t> phase_of(const std::vector<Phase>& phases, const Operation& operation,
                                    Duration late, const std::vector<bool>& harmless = {});

/// One workload's figures by phase; the last entry is the whole of them ("all").
std::vector<PhaseTally> tally_phases(const RunHistory& history, std::uint16_t workload,
                                     const std::vector<Phase>& phases,
                                     Duration late = Duration::max(),
                                     const std::vector<bool>& harmless = {},
                                     const Deadlines& deadlines = {},
                                     const OperationFilter& only = {});

}  // namespace faultline
