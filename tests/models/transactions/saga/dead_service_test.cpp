// What nodes keep for a service that stays away: so much, and no more.
#include <algorithm>
#include <vector>

#include <doctest/doctest.h>

#include "models/transactions/saga/saga.hpp"

#include "tests/sim/model/cluster.hpp"

namespace faultline::saga {
namespace {

using namespace std::chrono_literals;

TEST_CASE("sagas that wait for a dead service have a limit, and end when it is back") {
  Parameters parameters;
  parameters.most_open = 20;
  std::vector<Key> keys{3, 1};  // of nodes 0 and 1
  SUBCASE("orchestrated") {}
  SUBCASE("given up, and to be compensated") { parameters.recovery = Recovery::backward; }
  SUBCASE("choreographed") { parameters.style = Style::choreographed; }
  SUBCASE("of one step") { keys = {1}; }
  testing::Cluster cluster(model<Saga>(), std::make_shared<Parameters>(parameters),
                           testing::Stage{});
  cluster.start();
  cluster.crash(1);
  std::size_t overloaded = 0;
  const auto ask = [&](Value value) -> Task<> {
    Request request;
    request.kind = OperationKind::transaction;
    request.set(&Particulars::statements, Shared<Statements>::make(keys, keys.size(), value));
    const auto answer =
        co_await call<Node>(*cluster.clients[0], cluster.service->endpoint(0).id(), request, 2s);
    if (answer && answer->error == Error::overloaded) ++overloaded;
  };
  for (Value value = 10; value < 130; value += 2) {
    cluster.clients[0]->tasks().spawn(ask(value));
    cluster.run_for(20ms);
  }
  cluster.run_for(2s);
  CHECK(overloaded >= 60 - 20);
  cluster.boot(1);
  cluster.run_for(5s);
  for (std::size_t node = 0; node < 3; ++node) {
    CHECK(static_cast<const Saga*>(cluster.service->node(node))->idle());
  }
}

}  // namespace
}  // namespace faultline::saga
