// What the ledger of a run would say of a model that has lived through chaos.
#pragma once

#include <map>

#include "sim/run/metrics/losses.hpp"

#include "tests/sim/model/chaos.hpp"

namespace faultline::testing {

/// All nodes must be up at the end.
inline std::size_t count_lost_writes(const Aftermath& aftermath) {
  History renumbered = aftermath.history;  // the ledger knows a write by its value
  std::map<Value, Value> numbers;
  for (Value number = 1; Operation & operation : renumbered.operations) {
    if (operation.writes()) numbers[std::exchange(operation.written, number)] = number;
    ++number;
  }
  for (Operation& operation : renumbered.operations) {
    operation.observed = numbers[operation.observed];
  }
  const RunHistory history(renumbered);
  WriteLedger ledger(history, SpillVector<Value>::unlimited);
  for (const Holding& each : aftermath.holdings) {
    if (each.key) {
      ledger.holds(each.at, each.node, *each.key, numbers[each.value]);
    } else {
      ledger.forgets(each.at, each.node);
    }
  }
  for (const Event& event : aftermath.events) {
    if (event.kind == EventKind::conflict) ledger.conflict(event.at, event.number);
    if (event.kind == EventKind::leader_elected) ledger.elected(event.at, EndpointId{0});
  }
  FinalState end{never, {true}, {}, [](Key, EndpointId, Value) { return false; }};
  // The replay does not know the partitions, so no conflict is excused for the lack of one.
  end.was_cut = [](EndpointId, EndpointId, Time, Time) { return true; };
  return find_losses(ledger, end).writes.size();
}

}  // namespace faultline::testing
