// What one order costs: the wait for the end of an epoch, three messages and a sync of a disk.
#include <doctest/doctest.h>

#include "models/transactions/calvin/calvin.hpp"

#include "tests/sim/model/cluster.hpp"

namespace faultline::calvin {
namespace {

using namespace std::chrono_literals;

TEST_CASE("latency: to the sequencer, an epoch and a record, to the shards, and back") {
  constexpr Duration one_way = 10ms;
  constexpr Duration epoch = 50ms;
  constexpr Duration record = 2ms + 20us;
  Parameters parameters;
  parameters.epoch = epoch;
  testing::Cluster cluster(model<Calvin>(), std::make_shared<Parameters>(parameters),
                           testing::Stage{.nodes = 4, .fsync = Distribution::constant(2e-3)});
  cluster.start();
  // Node 3 is asked, for keys of nodes 1 and 2. The sequencer is node 0.
  const std::vector<Key> keys{1, 2};
  Request request;
  request.kind = OperationKind::transaction;
  request.operation = 1;
  request.set(&Particulars::statements, Shared<Statements>::make(keys, 2U, Value{1}));
  std::optional<Response> answer;
  Time answered_at{};
  const auto ask = [&]() -> Task<> {
    answer =
        co_await call<Node>(*cluster.clients[0], cluster.service->endpoint(3).id(), request, 1s);
    answered_at = cluster.queue.now();
  };
  cluster.clients[0]->tasks().spawn(ask());
  cluster.run_for(1s);
  REQUIRE(answer);
  REQUIRE(answer->outcome == Outcome::ok);
  // It comes to the sequencer after 20 ms, within the first epoch.
  const Time expected = Time{} + epoch + record + 3 * one_way;
  CHECK(answered_at >= expected);
  CHECK(answered_at < expected + 1us);
  CHECK(cluster.held_by(1, 1) == 1);
  CHECK(cluster.held_by(2, 2) == 2);
}

TEST_CASE("a shard that has lost its disk goes on with what comes next") {
  testing::Cluster cluster(model<Calvin>(), std::make_shared<Parameters>(), testing::Stage{});
  cluster.start();
  std::optional<Response> answer;
  const auto ask = [&](Value value) -> Task<> {
    const std::vector<Key> keys{1, 2};
    Request request;
    request.kind = OperationKind::transaction;
    request.set(&Particulars::statements, Shared<Statements>::make(keys, 2U, value));
    answer.reset();
    answer =
        co_await call<Node>(*cluster.clients[0], cluster.service->endpoint(2).id(), request, 1s);
  };
  for (const Value value : {10U, 20U, 30U}) {
    cluster.clients[0]->tasks().spawn(ask(value));
    cluster.run_for(2s);
    REQUIRE(answer);
    CHECK(answer->outcome == Outcome::ok);
    cluster.crash(1, DiskFate::lost);
    cluster.run_for(1s);
    cluster.boot(1);
  }
  CHECK(answer->values[0] == nil);  // lost
  CHECK(answer->values[1] == 21);
}

}  // namespace
}  // namespace faultline::calvin
