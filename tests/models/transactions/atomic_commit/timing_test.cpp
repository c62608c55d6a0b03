// What agreement costs, in round trips and syncs of a disk; and who waits for a coordinator that is
// gone.
#include <doctest/doctest.h>

#include "models/transactions/atomic_commit/atomic_commit.hpp"

#include "tests/sim/model/conversation.hpp"
#include "tests/sim/model/group_commit.hpp"

namespace faultline::atomic_commit {
namespace {

using namespace std::chrono_literals;
using testing::Stage;

constexpr Duration one_way = 10ms;
constexpr Duration sync_time = 2ms;
constexpr Duration write_time = 20us;  // into the disk's cache: model/cluster.hpp

/// Keys 0, 1 and 2 live on nodes 0, 1 and 2. The client asks node 0, over the same network.
class Bank {
 public:
  explicit Bank(const Parameters& parameters)
      : cluster_(model<AtomicCommit>(), std::make_shared<Parameters>(parameters),
                 Stage{.nodes = 4,
                       .journaled = true,
                       .fsync = Distribution::constant(seconds(sync_time))}) {
    cluster_.start();
  }

  /// How long a transaction takes that is alone; it has to end well.
  Duration latency(const std::vector<Key>& keys, std::size_t writes, std::size_t coordinator = 0) {
    const Time begun = cluster_.queue.now();
    ask(keys, writes, coordinator);
    cluster_.run_for(1s);
    REQUIRE(answer_);
    REQUIRE(answer_->outcome == faultline::Outcome::ok);
    return answered_at_ - begun;
  }

  void ask(const std::vector<Key>& keys, std::size_t writes, std::size_t coordinator = 0) {
    Request request;
    request.kind = OperationKind::transaction;
    request.operation = ++operations_;
    request.set(&Particulars::statements,
                Shared<Statements>::make(keys, writes, Value{100 * operations_}));
    answer_.reset();
    cluster_.clients[0]->tasks().spawn(wait_for(request, coordinator));
  }
  const std::optional<Response>& answer() const { return answer_; }
  testing::Cluster& cluster() { return cluster_; }
  const AtomicCommit& shard(std::size_t node) const {
    return *static_cast<const AtomicCommit*>(cluster_.service->node(node));
  }

 private:
  Task<> wait_for(Request request, std::size_t coordinator) {
    answer_ = co_await call<Node>(*cluster_.clients[0],
                                  cluster_.service->endpoint(coordinator).id(), request, 800ms);
    answered_at_ = cluster_.queue.now();
  }

  testing::Cluster cluster_;
  OperationId operations_ = 0;
  std::optional<Response> answer_;
  Time answered_at_;
};

TEST_CASE("latency is round trips and syncs: two-phase commit has two and two") {
  constexpr Duration trip = 2 * one_way;
  constexpr Duration record = write_time + sync_time;
  const auto over = [](Duration latency, Duration expected) {
    return latency >= expected && latency < expected + 1us;
  };
  Parameters parameters;
  Bank bank(parameters);
  // The client's own, then: execute, prepare, the votes' record, the decision's.
  CHECK(over(bank.latency({1, 2}, 2), trip + 2 * trip + 2 * record));
  // One shard decides by itself: execute, and commit with its record.
  CHECK(over(bank.latency({1}, 1), trip + 2 * trip + record));
  // Where the coordinator is the shard, nothing travels but the client's request.
  CHECK(over(bank.latency({0}, 1), trip + record));
  // Reading takes the locks of all shards, and asks whether they were still there in the end.
  CHECK(over(bank.latency({1, 2}, 0), trip + 2 * trip));
  CHECK(over(bank.latency({1}, 0), trip + trip));
}

TEST_CASE("what a shard commits by itself is seen once no power loss can take it back") {
  Bank bank{Parameters()};
  bank.ask({1}, 1);  // is committed after four ways, and on disk 2 ms later
  bank.cluster().run_for(3 * one_way + 1ms);
  bank.ask({1}, 0, 1);  // comes to the shard in between
  bank.cluster().run_for(one_way + sync_time / 4);
  bank.cluster().crash(1, DiskFate::unsynced_lost);
  bank.cluster().run_for(2 * one_way);
  CHECK(!bank.answer());
  bank.cluster().boot(1);
  bank.cluster().run_for(1s);
  CHECK(bank.shard(1).idle());
}

TEST_CASE("three-phase commit has a round trip and a record more") {
  Parameters parameters;
  parameters.protocol = Protocol::three_phase;
  Bank bank(parameters);
  const Duration latency = bank.latency({1, 2}, 2);
  const Duration expected = 2 * one_way + 3 * 2 * one_way + 3 * (write_time + sync_time);
  CHECK(latency >= expected);
  CHECK(latency < expected + 1us);
}

TEST_CASE("Paxos Commit has one message delay more, and as many records") {
  Parameters parameters;
  parameters.protocol = Protocol::paxos;
  Bank bank(parameters);
  constexpr Duration record = write_time + sync_time;
  // prepare, record, register, record, registration: instead of prepare, record, vote, record.
  const Duration apart = bank.latency({1, 2}, 2, 3);
  CHECK(apart >= (2 + 2 + 3) * one_way + 2 * record);
  CHECK(apart < (2 + 2 + 3) * one_way + 2 * record + 1us);
  // None more where the coordinator is an acceptor, too (section 5 of the paper); but its disk has
  // both votes to write, one after the other.
  const Duration together = bank.latency({1, 2}, 2, 0);
  CHECK(together >= (2 + 2 + 2) * one_way + 3 * record);
  CHECK(together < (2 + 2 + 2) * one_way + 3 * record + 1us);
  CHECK(bank.shard(0).registered() == 0);  // all know how it ended
}

/// The coordinator, which has none of the keys, dies when all have voted.
void lose_coordinator(Bank& bank) {
  bank.ask({1, 2}, 2, 3);
  // There, execute and its answer, prepare; the votes are on their way back.
  bank.cluster().run_for(4 * one_way + 2 * sync_time);
  REQUIRE(bank.shard(1).promises() == 1);
  REQUIRE(bank.shard(2).promises() == 1);
  bank.cluster().crash(3);
}

TEST_CASE("without its coordinator two-phase commit waits, with its locks, until it is back") {
  Bank bank{Parameters()};
  lose_coordinator(bank);
  bank.cluster().run_for(60s);
  CHECK(bank.shard(1).promises() == 1);
  bank.ask({1}, 1);  // whoever wants one of the keys waits, too
  bank.cluster().run_for(1s);
  CHECK((!bank.answer() || bank.answer()->outcome != faultline::Outcome::ok));

  bank.cluster().boot(3);  // knows nothing of it: presumed abort
  bank.cluster().run_for(5s);
  CHECK(bank.shard(1).idle());
  CHECK(bank.shard(2).idle());
  CHECK(bank.cluster().held_by(1, 1) == nil);
  CHECK(bank.cluster().count(transaction_in_doubt) == 2);
}

TEST_CASE("a second copy that comes after a restart changes nothing") {
  Bank bank{Parameters()};
  lose_coordinator(bank);
  testing::Cluster& cluster = bank.cluster();
  cluster.run_for(3s);
  const Transaction transaction{1, cluster.numbers_of(transaction_in_doubt).front()};
  cluster.crash(1);
  cluster.boot(1);
  const std::vector<Key> keys{1, 2};
  const Execute copy(transaction, Shared<Statements>::make(keys, 2U, Value{100}), 0);
  const EndpointId shard = cluster.service->endpoint(1).id();
  const auto unread = ask<AtomicCommit>(*cluster.clients[0], std::span(&shard, 1), copy);
  cluster.run_for(1s);
  cluster.boot(3);
  cluster.run_for(5s);
  CHECK(bank.shard(1).idle());
  CHECK(bank.shard(1).promises() == 0);
}

TEST_CASE("with three phases the shards decide without it") {
  Parameters parameters;
  parameters.protocol = Protocol::three_phase;
  Bank bank(parameters);
  lose_coordinator(bank);
  bank.cluster().run_for(5s);
  CHECK(bank.shard(1).idle());
  CHECK(bank.shard(2).idle());
  CHECK(bank.cluster().held_by(1, 1) == nil);
  CHECK(bank.cluster().held_by(2, 2) == nil);
}

TEST_CASE("with votes at a majority the shards learn the decision without it") {
  Parameters parameters;
  parameters.protocol = Protocol::paxos;
  Bank bank(parameters);
  lose_coordinator(bank);
  bank.cluster().run_for(5s);
  CHECK(bank.shard(1).idle());
  CHECK(bank.shard(2).idle());
  // Both had voted yes, and so it is committed, though nobody was there to say so.
  CHECK(bank.cluster().held_by(1, 1) != nil);
  CHECK(bank.cluster().held_by(2, 2) != nil);
}

TEST_CASE("a shard that refuses its part has the whole aborted, and nobody is bound") {
  Parameters parameters;
  parameters.refusals = 1;
  Bank bank(parameters);
  bank.ask({1, 2}, 2);
  bank.cluster().run_for(1s);
  REQUIRE(bank.answer());
  CHECK(bank.answer()->outcome == faultline::Outcome::failed);
  CHECK(bank.answer()->error == Error::conflict);
  CHECK(bank.shard(1).idle());
  CHECK(bank.cluster().held_by(1, 1) == nil);
  bank.latency({1, 2}, 0);  // reads are not refused
}

TEST_CASE("a hundred who write at once share the syncs of a disk") {
  const Duration alone = testing::together<AtomicCommit>(Parameters(), 1);
  CHECK(testing::together<AtomicCommit>(Parameters(), 100) <
        alone + 5ms);  // each took 2 ms by itself
}

}  // namespace
}  // namespace faultline::atomic_commit
