#include "sim/run/metrics/own_writes.hpp"

#include <utility>

#include "sim/check/history/real_time.hpp"
#include "sim/core/flat_map.hpp"
#include "sim/run/history_queries.hpp"

namespace faultline {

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
  FlatMap<std::uint32_t, Operation> latest;  // by session
  for (OperationId id = 0; id < history.operations.size(); ++id) {
    const Operation read = history.operations[id];
    if (read.workload != workload || read.part) continue;
    const Operation write = std::exchange(latest[read.session], read);
    if (!answered_read(read) || !write.writes() || write.outcome != Outcome::ok ||
        write.key != read.key)
      continue;
    visit(id, misses_write(history, read, write));
  }
}

void for_each_reread(const RunHistory& history, std::uint16_t workload,
                     const std::function<void(OperationId read, bool went_back)>& visit) {
  FlatMap<std::uint32_t, Operation> latest;  // by session
  for (OperationId id = 0; id < history.operations.size(); ++id) {
    const Operation read = history.operations[id];
    if (read.workload != workload || read.part) continue;
    const Operation first = std::exchange(latest[read.session], read);
    if (!answered_read(read) || !answered_read(first) || first.key != read.key) continue;
    latest[read.session] = {};
    const OperationId seen = writer_of(history, first.observed);
    visit(id, seen != nobody && misses_write(history, read, history.operations[seen]));
  }
}

}  // namespace faultline
