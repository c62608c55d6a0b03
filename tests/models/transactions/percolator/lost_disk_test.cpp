// The oracle loses its disk, and the shards do not.
#include <vector>

#include <doctest/doctest.h>

#include "models/transactions/percolator/percolator.hpp"

#include "tests/sim/model/cluster.hpp"

namespace faultline::percolator {
namespace {

using namespace std::chrono_literals;

TEST_CASE("an oracle with a new disk begins above all timestamps that there are") {
  testing::Cluster cluster(model<Percolator>(), std::make_shared<Parameters>(), testing::Stage{});
  cluster.start();
  std::vector<Outcome> outcomes;
  const auto write = [&](Value value) -> Task<> {
    Request request;
    request.kind = OperationKind::transaction;
    request.set(&Particulars::statements,
                Shared<Statements>::make(std::vector<Key>{1}, 1U, value));  // on node 1
    const auto answer =
        co_await call<Node>(*cluster.clients[0], cluster.service->endpoint(2).id(), request, 1s);
    outcomes.push_back(answer ? answer->outcome : Outcome::unknown);
  };
  const auto write_and_wait = [&](Value value) {
    cluster.clients[0]->tasks().spawn(write(value));
    cluster.run_for(2s);
  };
  for (const Value value : {10U, 20U, 30U}) write_and_wait(value);
  cluster.crash(0, DiskFate::lost);
  cluster.run_for(1s);
  cluster.boot(0);
  for (const Value value : {40U, 50U}) write_and_wait(value);
  CHECK(outcomes == std::vector<Outcome>(5, Outcome::ok));
  CHECK(cluster.held_by(1, 1) == 50);
}

}  // namespace
}  // namespace faultline::percolator
