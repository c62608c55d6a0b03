// Snapshot isolation under random faults.
#pragma once

#include "models/transactions/percolator/percolator.hpp"

#include "tests/sim/model/transactions.hpp"

namespace faultline::percolator {

struct Chaos : testing::TransactionChaos {
  Chaos() {
    parameters.timeout = std::chrono::milliseconds(200);
    parameters.lock_ttl = std::chrono::milliseconds(300);
  }
  Parameters parameters;
};

/// Without an oracle. Clocks are as wrong as they may be.
inline Chaos by_clocks() {
  Chaos chaos;
  chaos.parameters.timestamps = Timestamps::bounded_clocks;
  chaos.parameters.clock_uncertainty = std::chrono::milliseconds(20);
  chaos.clock_skew = std::chrono::milliseconds(20);
  return chaos;
}

inline testing::Aftermath live_through(const Chaos& chaos) {
  testing::TransactionChaosRun run(model<Percolator>(),
                                   std::make_shared<Parameters>(chaos.parameters), chaos);
  testing::Aftermath aftermath = run.run();
  // Once all is repaired every lock that a read can meet has been cleaned up.
  for (std::size_t node = 0; node < chaos.nodes; ++node) {
    const auto* shard = static_cast<const Percolator*>(run.cluster().service->node(node));
    if (shard->unfinished() > 0) aftermath.broken.push_back("a transaction never ended");
  }
  return aftermath;
}

}  // namespace faultline::percolator
