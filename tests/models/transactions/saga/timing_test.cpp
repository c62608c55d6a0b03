// What a saga costs, in messages and syncs of a disk; and who waits for a node that is gone.
#include <optional>

#include <doctest/doctest.h>

#include "models/transactions/saga/saga.hpp"

#include "tests/sim/model/conversation.hpp"
#include "tests/sim/model/group_commit.hpp"

namespace faultline::saga {
namespace {

using namespace std::chrono_literals;
using testing::Stage;

constexpr Duration one_way = 10ms;
constexpr Duration sync_time = 2ms;
constexpr Duration write_time = 20us;  // into the disk's cache: model/cluster.hpp
constexpr Duration record = write_time + sync_time;

/// Keys 1, 2, ... live on nodes 1, 2, ...; the client asks node 0, over the same network.
class Shop {
 public:
  explicit Shop(const Parameters& parameters)
      : cluster_(model<Saga>(), std::make_shared<Parameters>(parameters),
                 Stage{.nodes = 6, .fsync = Distribution::constant(seconds(sync_time))}) {
    cluster_.start();
  }

  void ask(const std::vector<Key>& keys, std::size_t writes) {
    Request request;
    request.kind = OperationKind::transaction;
    request.operation = ++operations_;
    request.set(&Particulars::statements,
                Shared<Statements>::make(keys, writes, Value{100 * operations_}));
    answer_.reset();
    cluster_.clients[0]->tasks().spawn(wait_for(request));
  }
  /// How long a transaction takes that is alone.
  Duration latency(const std::vector<Key>& keys, std::size_t writes,
                   Outcome expected = Outcome::ok) {
    const Time begun = cluster_.queue.now();
    ask(keys, writes);
    cluster_.run_for(1s);
    REQUIRE(answer_);
    REQUIRE(answer_->outcome == expected);
    return answered_at_ - begun;
  }
  testing::Cluster& cluster() { return cluster_; }

 private:
  Task<> wait_for(Request request) {
    const auto answer = co_await call<Node>(*cluster_.clients[0],
                                            cluster_.service->endpoint(0).id(), request, 800ms);
    if (request.operation != operations_) co_return;  // it has asked for something else since
    answer_ = answer;
    answered_at_ = cluster_.queue.now();
  }

  testing::Cluster cluster_;
  OperationId operations_ = 0;
  std::optional<Response> answer_;
  Time answered_at_;
};

/// Up to what the bytes of a record take to write.
bool is(Duration latency, Duration expected) {
  return latency >= expected && latency < expected + 1us;
}

TEST_CASE("an orchestrated saga takes a round trip for each service") {
  Shop shop{Parameters()};
  std::vector<Key> keys{1};
  CHECK(is(shop.latency(keys, 1), 2 * one_way + 2 * one_way + record));  // a local transaction
  for (int services = 2; services <= 5; ++services) {
    CAPTURE(services);
    keys.push_back(static_cast<Key>(services));
    // The client's round trip, the log's beginning and end, and each service's step.
    CHECK(is(shop.latency(keys, keys.size()),
             2 * one_way + 2 * record + services * (2 * one_way + record)));
  }
  CHECK(is(shop.latency(keys, 0), 2 * one_way + 2 * one_way));  // reads go everywhere at once
}

TEST_CASE("a choreographed one takes half a round trip for each, and half of one to tell") {
  Parameters parameters;
  parameters.style = Style::choreographed;
  Shop shop(parameters);
  std::vector<Key> keys{1};
  for (int services = 2; services <= 5; ++services) {
    CAPTURE(services);
    keys.push_back(static_cast<Key>(services));
    CHECK(
        is(shop.latency(keys, keys.size()), 2 * one_way + services * (one_way + record) + one_way));
  }
}

TEST_CASE("a saga that is refused by the first service asks no other") {
  Parameters parameters;
  parameters.refusals = 1;
  Shop shop(parameters);
  CHECK(is(shop.latency({1, 2, 3}, 3, Outcome::failed),
           2 * one_way + 2 * record + 2 * one_way + record));
  CHECK(shop.cluster().count(step_done) == 0);
}

TEST_CASE("half a saga is there for all while its orchestrator is down, and nobody waits for it") {
  Shop shop{Parameters()};
  shop.ask({1, 2}, 2);
  shop.cluster().run_for(2 * one_way + 2 * record);  // there, the log, and the first service
  shop.cluster().crash(0);
  shop.cluster().run_for(10s);
  CHECK(shop.cluster().held_by(1, 1) == 100);
  CHECK(shop.cluster().held_by(2, 2) == nil);
  shop.cluster().boot(0);  // its log says what is left to do
  shop.cluster().run_for(1s);
  CHECK(shop.cluster().held_by(1, 1) == 100);
  CHECK(shop.cluster().held_by(2, 2) == 101);
  CHECK(shop.cluster().count(step_done) == 2);
}

TEST_CASE("a saga that is given up leaves what others have written since") {
  Parameters parameters;
  parameters.recovery = Recovery::backward;
  Shop shop(parameters);
  shop.cluster().crash(2);
  shop.ask({1, 2}, 2);
  shop.cluster().run_for(100ms);
  CHECK(shop.cluster().held_by(1, 1) == 100);
  shop.latency({1}, 1);  // on top of what will be compensated
  shop.cluster().boot(2);
  shop.cluster().run_for(2s);
  CHECK(shop.cluster().held_by(1, 1) == 200);
  CHECK(shop.cluster().held_by(2, 2) == nil);
  CHECK(shop.cluster().count(step_compensated) == 1);
}

TEST_CASE("a choreography cannot give up") {
  Parameters parameters;
  parameters.style = Style::choreographed;
  parameters.recovery = Recovery::backward;
  Shop shop(parameters);
  const auto& problems = shop.cluster().settlement.problems;
  REQUIRE(problems.size() == 1);
  CHECK(problems.front().parameter == "recovery");
}

TEST_CASE("a hundred who write at once share the syncs of a disk") {
  const Duration alone = testing::together<Saga>(Parameters(), 1);
  CHECK(testing::together<Saga>(Parameters(), 100) < alone + 5ms);  // each took 2 ms by itself
}

}  // namespace
}  // namespace faultline::saga
