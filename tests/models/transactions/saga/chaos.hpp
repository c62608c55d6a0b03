// Sagas under random faults, and whether each has ended wholly, one way or the other.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "models/transactions/saga/saga.hpp"

#include "tests/sim/model/transactions.hpp"

namespace faultline::saga {

struct Chaos : testing::Chaos {
  Chaos() {
    length = std::chrono::seconds(3);
    keys = 6;
    reads = 0.2;
    patience = std::chrono::milliseconds(600);
    parameters.timeout = std::chrono::milliseconds(100);
    parameters.refusals = 0.1;
  }
  Parameters parameters;
  std::size_t only_read = 0;  ///< of a transaction's keys
};

/// Every transaction reads one key of each node, in any order of the nodes, and writes them.
class ChaosRun final : public testing::ChaosRun {
 public:
  explicit ChaosRun(const Chaos& chaos)
      : testing::ChaosRun(model<Saga>(), std::make_shared<Parameters>(chaos.parameters), chaos),
        settings_(chaos) {}

  bool idle() {
    for (std::size_t node = 0; node < settings_.nodes; ++node) {
      if (!static_cast<const Saga*>(cluster().service->node(node))->idle()) return false;
    }
    return true;
  }

 private:
  Request wish(RandomStream& random) override {
    Request request = testing::ChaosRun::wish(random);
    if (request.reads()) return request;
    request.kind = OperationKind::transaction;
    std::vector<Key> keys;
    while (keys.size() < settings_.nodes) {
      const Key key = 1 + random.below(settings_.keys);
      const bool taken = std::any_of(keys.begin(), keys.end(), [&](Key other) {
        return other % settings_.nodes == key % settings_.nodes;
      });
      if (!taken) keys.push_back(key);
    }
    request.set(&Particulars::statements,
                Shared<Statements>::make(keys, keys.size() - settings_.only_read, nil));
    return request;
  }

  const Chaos settings_;
};

/// Of each saga, how often each node did its step and compensated it. A power loss may take back
/// what was counted: then this says nothing.
inline std::string miscount(const std::vector<testing::Event>& events, std::size_t nodes) {
  struct Count {
    std::map<std::size_t, int> done;
    std::map<std::size_t, int> compensated;
    int completed = 0;
    int failed = 0;
  };
  std::map<std::uint64_t, Count> sagas;
  for (const testing::Event& event : events) {
    if (event.kind == step_done) ++sagas[event.number].done[event.node];
    if (event.kind == step_compensated) ++sagas[event.number].compensated[event.node];
    if (event.kind == saga_completed) ++sagas[event.number].completed;
    if (event.kind == saga_failed) ++sagas[event.number].failed;
  }
  const auto once = [](const std::map<std::size_t, int>& counts) {
    return std::all_of(counts.begin(), counts.end(),
                       [](const auto& count) { return count.second == 1; });
  };
  for (const auto& [number, count] : sagas) {
    const std::string saga = "saga " + std::to_string(number);
    if (count.completed + count.failed == 0) return saga + " has not ended";
    if (count.completed + count.failed > 1) return saga + " has ended twice";
    if (!once(count.done)) return saga + ": a step was done twice";
    if (!once(count.compensated)) return saga + ": a step was compensated twice";
    if (count.completed == 1 && (count.done.size() != nodes || !count.compensated.empty())) {
      return saga + " is completed, and not all of it stands";
    }
    if (count.failed == 1 && count.done != count.compensated) {
      return saga + " has failed, and not all of it is compensated";
    }
  }
  return {};
}

/// By what clients heard, and read of every key in the end: nothing is left of a transaction that
/// failed.
inline std::string left_of_failures(const testing::Aftermath& aftermath) {
  const auto& operations = aftermath.history.operations;
  std::set<Value> left;
  for (std::size_t back = 1; back <= aftermath.states.size(); ++back) {
    const Operation& read = operations[operations.size() - back];
    if (read.outcome != Outcome::ok) return "a key cannot be read in the end";
    left.insert(read.observed);
  }
  for (const Operation& operation : operations) {
    if (operation.part && operation.writes() && operation.outcome == Outcome::failed &&
        left.contains(operation.written)) {
      return std::to_string(operation.written) + " is still there, though its transaction failed";
    }
  }
  return {};
}

inline testing::Aftermath live_through(const Chaos& chaos) {
  ChaosRun run(chaos);
  testing::Aftermath aftermath = run.run();
  std::vector<std::string> problems{left_of_failures(aftermath)};
  if (!run.idle()) problems.emplace_back("a saga has not ended");
  if (chaos.fate == DiskFate::kept) problems.push_back(miscount(aftermath.events, chaos.nodes));
  for (const std::string& problem : problems) {
    if (!problem.empty()) aftermath.broken.push_back(problem);
  }
  return aftermath;
}

using testing::isolates;

}  // namespace faultline::saga
