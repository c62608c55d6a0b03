// The sequencer's log: when it is lost, when a shard stays away, and when a message comes twice.
#include <vector>

#include <doctest/doctest.h>

#include "models/transactions/calvin/calvin.hpp"

#include "tests/sim/model/cluster.hpp"

namespace faultline::calvin {
namespace {

using namespace std::chrono_literals;

/// Three nodes, of which the first is the sequencer, and a client who asks the last.
class Three : public testing::Cluster {
 public:
  explicit Three(const Parameters& parameters = {})
      : Cluster(model<Calvin>(), std::make_shared<Parameters>(parameters), testing::Stage{}) {
    start();
  }

  /// Writes `value` under key 1, and the next under key 2.
  void ask(Value value) { clients[0]->tasks().spawn(ask_and_note(value)); }
  Outcome outcome_of(Value value) {
    ask(value);
    run_for(2s);
    return answers.back().outcome;
  }
  std::size_t logged() const { return static_cast<const Calvin*>(service->node(0))->logged(); }

  std::vector<Response> answers;

 private:
  Task<> ask_and_note(Value value) {
    Request request;
    request.kind = OperationKind::transaction;
    request.set(&Particulars::statements,
                Shared<Statements>::make(std::vector<Key>{1, 2}, 2U, value));
    const auto answer = co_await call<Node>(*clients[0], service->endpoint(2).id(), request, 1s);
    answers.push_back(answer.value_or(undecided(Error::timeout)));
  }
};

TEST_CASE("shards follow the next log when the sequencer has lost its disk") {
  Three cluster;
  for (const Value value : {10U, 20U, 30U}) CHECK(cluster.outcome_of(value) == Outcome::ok);
  cluster.crash(0, DiskFate::lost);
  cluster.run_for(1s);
  cluster.boot(0);
  for (const Value value : {40U, 50U}) CHECK(cluster.outcome_of(value) == Outcome::ok);
  CHECK(cluster.held_by(1, 1) == 50);
  CHECK(cluster.held_by(2, 2) == 51);
}

TEST_CASE("the log of what a dead shard has missed has a limit") {
  Parameters parameters;
  parameters.log_limit = 20;
  Three cluster(parameters);
  cluster.crash(1);
  for (Value value = 10; value < 10 + 2 * 30; value += 2) cluster.ask(value);
  cluster.run_for(2s);
  const auto refused = [](const Response& answer) {
    return answer.outcome == Outcome::failed && answer.error == Error::overloaded;
  };
  CHECK(cluster.answers.size() == 30);
  CHECK(std::count_if(cluster.answers.begin(), cluster.answers.end(), refused) == 10);
  CHECK(cluster.logged() == 20);
  cluster.boot(1);
  cluster.run_for(2s);
  CHECK(cluster.logged() == 0);
  CHECK(cluster.held_by(1, 1) == 10 + 2 * 19);
  CHECK(cluster.outcome_of(100) == Outcome::ok);
}

TEST_CASE("a transaction that comes once more after a restart does not happen once more") {
  Three cluster;
  const auto statements = Shared<Statements>::make(std::vector<Key>{1}, 1U, Value{10});
  const Submit first(Entry(NodeNumbers::of(5, cluster.service->endpoint(2).id()), statements, 8));
  const auto submit = [&] {
    tell<Calvin>(*cluster.clients[0], cluster.service->endpoint(0).id(), first);
    cluster.run_for(1s);
  };
  submit();
  CHECK(cluster.held_by(1, 1) == 10);
  CHECK(cluster.outcome_of(20) == Outcome::ok);
  cluster.crash(0);
  cluster.run_for(1s);
  cluster.boot(0);
  submit();
  CHECK(cluster.held_by(1, 1) == 20);
}

}  // namespace
}  // namespace faultline::calvin
