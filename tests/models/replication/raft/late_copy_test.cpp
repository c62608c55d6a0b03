// A write whose first attempt was held up for so long that nobody thinks of it any more.
#include <doctest/doctest.h>

#include "models/replication/raft/raft.hpp"

#include "tests/sim/model/cluster.hpp"

namespace faultline::raft {
namespace {

using namespace std::chrono_literals;

TEST_CASE("an attempt that comes when its session has long gone on changes nothing") {
  testing::Cluster cluster(model<Raft>(), std::make_shared<Parameters>(), testing::Stage{});
  cluster.start();
  cluster.run_for(500ms);
  REQUIRE(static_cast<const Raft*>(cluster.service->node(0))->leading());
  const auto put = [&](std::size_t node, Value value) -> Task<> {
    Request request;
    request.kind = OperationKind::put;
    request.key = 1;
    request.value = value;
    request.session = 7;
    co_await call<Node>(*cluster.clients[0], cluster.service->endpoint(node).id(), request, 1s);
  };
  // Node 1 stands still with the first attempt. The second one goes to the leader, and many other
  // writes after it.
  cluster.pause(1);
  cluster.clients[0]->tasks().spawn(put(1, 1));
  for (Value value = 1; value <= 1 + RecentWrites::remembered; ++value) {
    cluster.clients[0]->tasks().spawn(put(0, value));
    cluster.run_for(60ms);
  }
  REQUIRE(cluster.held_by(0, 1) == 1 + RecentWrites::remembered);
  cluster.resume(1);
  cluster.run_for(500ms);
  CHECK(cluster.held_by(0, 1) == 1 + RecentWrites::remembered);
}

}  // namespace
}  // namespace faultline::raft
