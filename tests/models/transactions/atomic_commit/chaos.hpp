// Transactions under random faults, judged by the levels of isolation.
#pragma once

#include <memory>
#include <string>

#include "models/transactions/atomic_commit/atomic_commit.hpp"

#include "tests/sim/model/transactions.hpp"

namespace faultline::atomic_commit {

struct Chaos : testing::TransactionChaos {
  Chaos() {
    parameters.timeout = std::chrono::milliseconds(200);
    parameters.inquire_after = std::chrono::milliseconds(300);
  }
  Parameters parameters;
};

/// Once all is repaired nobody keeps a lock, or a promise.
inline std::string left_behind(const Service& service) {
  for (std::size_t node = 0; node < service.size(); ++node) {
    const auto* shard = static_cast<const AtomicCommit*>(service.node(node));
    if (shard->promises() > 0) return "a promise was never kept or taken back";
    if (!shard->idle()) return "a lock was never given back";
    if (shard->registered() > 0) return "an acceptor still has votes of what is over";
  }
  return {};
}

inline testing::Aftermath live_through(const Chaos& chaos) {
  testing::TransactionChaosRun run(model<AtomicCommit>(),
                                   std::make_shared<Parameters>(chaos.parameters), chaos);
  testing::Aftermath aftermath = run.run();
  const std::string what = left_behind(*run.cluster().service);
  if (!what.empty()) aftermath.broken.push_back(what);
  return aftermath;
}

using testing::isolates;

}  // namespace faultline::atomic_commit
