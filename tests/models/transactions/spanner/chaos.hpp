// Spanner under random faults: two groups of three replicas.
#pragma once

#include <memory>

#include "models/transactions/spanner/spanner.hpp"

#include "tests/sim/model/transactions.hpp"

namespace faultline::spanner {

/// Everything ten times faster than the defaults, and clocks as wrong as they may be.
struct Chaos : testing::TransactionChaos {
  Chaos() {
    using namespace std::chrono_literals;
    nodes = 6;
    looks = 0.3;
    clock_skew = parameters.clock_uncertainty = 10ms;
    parameters.replicas = 3;
    parameters.inquire_after = 100ms;
    parameters.rules.heartbeat = 20ms;
    parameters.rules.election_timeout_min = 100ms;
    parameters.rules.election_timeout_max = 200ms;
    parameters.rules.timeout = 200ms;
    parameters.rules.durability = Durability::write;
  }
  Parameters parameters;
};

inline testing::Aftermath live_through(const Chaos& chaos) {
  testing::TransactionChaosRun run(model<Spanner>(), std::make_shared<Parameters>(chaos.parameters),
                                   chaos);
  testing::Aftermath aftermath = run.run();
  for (std::size_t node = 0; node < chaos.nodes; ++node) {
    const auto* replica = static_cast<const Spanner*>(run.cluster().service->node(node));
    if (replica->unfinished() > 0) aftermath.broken.push_back("a transaction never ended");
  }
  if (!aftermath.converged()) aftermath.broken.push_back("replicas differ in the end");
  return aftermath;
}

}  // namespace faultline::spanner
