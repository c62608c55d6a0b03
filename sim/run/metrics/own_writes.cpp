#include "sim/run/metrics/own_writes.hpp"

#include <utility>

#include "sim/check/history/real_time.hpp"
#include "sim/core/flat_map.hpp"
#include "sim/run/history_queries.hpp"

namespace faultline {
namespace {

/// Visits each read with its session's previous operation, if that had the same key. If
/// `visit` returns true, the read does not count as the previous operation of the next one.
template <class Visit>
void for_each_follow_up_read(const RunHistory& history, std::uint16_t workload, Visit visit) {
  FlatMap<std::uint32_t, Operation> latest;  // by session
  for (OperationId id = 0; id < history.operations.size(); ++id) {
    const Operation read = history.operations[id];
    if (read.workload != workload || read.part) continue;
    const Operation previous = std::exchange(latest[read.session], read);
    if (read.reads() && previous.key == read.key && visit(id, read, previous))
      latest[read.session] = {};
  }
}

}  // namespace

bool misses_write(const RunHistory& history, const Operation& read, const Operation& write) {
  bool missed = true;
  for_each_returned(history, read, [&](Value value) {
    const OperationId seen = writer_of(history, value);
    missed &= seen == nobody || precedes(history.operations[seen], write);
  });
  return missed;
}

void for_each_read_back(const RunHistory& history, std::uint16_t workload,
                        const std::function<void(OperationId read, bool missed)>& visit) {
  for_each_follow_up_read(
      history, workload, [&](OperationId id, const Operation& read, const Operation& write) {
        if (answered_read(read) && write.writes() && write.outcome == Outcome::ok)
          visit(id, misses_write(history, read, write));
        return false;
      });
}

void for_each_reread(const RunHistory& history, std::uint16_t workload,
                     const std::function<void(OperationId read, bool went_back)>& visit) {
  for_each_follow_up_read(
      history, workload, [&](OperationId id, const Operation& read, const Operation& first) {
        if (!answered_read(read) || !answered_read(first)) return false;
        const OperationId seen = writer_of(history, first.observed);
        visit(id, seen != nobody && misses_write(history, read, history.operations[seen]));
        return true;
      });
}

std::size_t follow_up_reads(const Scenario& scenario, const RunHistory& history,
                            std::size_t workload, Time from, Time to) {
  const WorkloadSettings& settings = scenario.workloads[workload];
  if (!settings.read_after_write && !settings.read_again) return 0;
  std::size_t count = 0;
  const auto visit = [&](OperationId, const Operation& read, const Operation& first) {
    const auto& delay = first.writes() ? settings.read_after_write : settings.read_again;
    if (!delay || first.outcome != Outcome::ok) return false;
    if (read.intended >= from && read.intended < to) ++count;
    return true;
  };
  for_each_follow_up_read(history, static_cast<std::uint16_t>(workload), visit);
  return count;
}

}  // namespace faultline
