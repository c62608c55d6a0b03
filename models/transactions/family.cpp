#include "models/transactions/atomic_commit/atomic_commit.hpp"
#include "models/transactions/calvin/calvin.hpp"
#include "models/transactions/percolator/percolator.hpp"
#include "models/transactions/saga/saga.hpp"
#include "models/transactions/spanner/spanner.hpp"
#include "sim/components/storage/host/on_engine.hpp"
#include "sim/model/registry.hpp"

namespace faultline {

void register_transactions(Registry& registry) {
  registry.add_model<OnEngine<atomic_commit::AtomicCommit>>();
  registry.add_model<OnEngine<calvin::Calvin>>();
  registry.add_model<OnEngine<percolator::Percolator>>();
  registry.add_model<OnEngine<saga::Saga>>();
  registry.add_model<OnEngine<spanner::Spanner>>();
}

}  // namespace faultline
