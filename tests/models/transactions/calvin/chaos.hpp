// Transactions in one order, under random faults.
#pragma once

#include <memory>

#include "models/transactions/calvin/calvin.hpp"

#include "tests/sim/model/transactions.hpp"

namespace faultline::calvin {

struct Chaos : testing::TransactionChaos {
  Chaos() {
    calm = std::chrono::seconds(4);
    parameters.timeout = std::chrono::milliseconds(200);
  }
  Parameters parameters;
};

inline testing::Aftermath live_through(const Chaos& chaos) {
  testing::TransactionChaosRun run(model<Calvin>(), std::make_shared<Parameters>(chaos.parameters),
                                   chaos);
  testing::Aftermath aftermath = run.run();
  // All shards have all of the log, and nobody keeps it any longer.
  const auto* sequencer = static_cast<const Calvin*>(run.cluster().service->node(0));
  if (sequencer->logged() > 0) {
    aftermath.broken.emplace_back("the log was never followed to its end");
  }
  return aftermath;
}

}  // namespace faultline::calvin
