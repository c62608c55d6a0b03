// What MongoDB, PostgreSQL with Patroni and Redis with Sentinel need: delays, reads from followers,
// and failover by an outside coordinator. Every message takes 10 ms.
#include <cstdlib>
#include <string>

#include <doctest/doctest.h>

#include "models/replication/leader_follower/systems/coordinator.hpp"

#include "tests/models/replication/leader_follower/cluster.hpp"

namespace faultline::leader_follower {
namespace {

/// Waits for the answer, or for the client's timeout.
Cluster::Asked finish(Cluster& cluster, const std::shared_ptr<Cluster::Asked>& asked) {
  while (asked->answered == Time{}) cluster.run_for(1ms);
  return *asked;
}
bool succeeds(Cluster& cluster, const std::shared_ptr<Cluster::Asked>& asked) {
  const auto response = finish(cluster, asked).response;
  return response && response->accepted();
}
Duration latency(Cluster& cluster, const std::shared_ptr<Cluster::Asked>& asked) {
  return finish(cluster, asked).answered - asked->sent;
}

/// The lock is renewed every 10 s, and lasts for 30.
Parameters patroni() {
  Parameters parameters;
  parameters.failover = Failover::external;
  parameters.replication = Replication::asynchronous;
  parameters.heartbeat = 10s;
  parameters.election_timeout_min = parameters.election_timeout_max = 30s;
  parameters.lease = 20s;
  parameters.durability = Durability::write;
  return parameters;
}

TEST_CASE("ship_delay delays acknowledgements and readers, apply_delay only readers") {
  Parameters parameters;
  parameters.ship_delay = Distribution::constant(5e-3);
  parameters.apply_delay = Distribution::constant(100e-3);
  Cluster cluster(3, parameters);
  cluster.start();
  cluster.run_until(2s);
  CHECK(latency(cluster, cluster.put(0, 7, 101)) == 45ms);
  cluster.run_until(2124ms);  // shown after 10 + 5 + 10 + 100 ms
  CHECK(cluster.held_by(1, 7) == nil);
  cluster.run_until(2126ms);
  CHECK(cluster.held_by(1, 7) == 101);
  CHECK(cluster.node(1)->gauges().replication_lag == 115ms);
}

TEST_CASE("a session waits until a follower has applied its write") {
  Parameters parameters;
  parameters.read_from = ReadFrom::nearest;
  parameters.sessions = Sessions::wait;
  parameters.apply_delay = Distribution::constant(0.5);
  Cluster cluster(3, parameters);
  cluster.start();
  cluster.run_until(2s);
  REQUIRE(succeeds(cluster, cluster.put(0, 7, 101)));
  const Cluster::Asked read = finish(cluster, cluster.get(1, 7));
  CHECK(read.response->values[0] == 101);
  CHECK(read.answered == Time{2530ms});
}

TEST_CASE("work is drawn from its distribution") {
  Parameters parameters;
  parameters.work = Distribution::uniform(1e-3, 3e-3);
  Cluster cluster(1, parameters);
  cluster.start();
  cluster.run_until(1s);
  constexpr int reads = 400;
  int slow = 0;
  for (int i = 0; i < reads; ++i) slow += latency(cluster, cluster.get(0, 7)) > 22500us ? 1 : 0;
  CHECK(std::abs(slow - reads / 4) < 30);  // the deviation is sqrt(400 * 3 / 16) = 8.7
}

TEST_CASE("acks: majority counts the leader") {
  for (const auto& [nodes, acks] : {std::pair{1U, 0}, {2U, 1}, {3U, 1}, {4U, 2}, {5U, 2}}) {
    Parameters parameters;
    LeaderFollower::parameters().assign(&parameters, "acks", std::string("MAJORITY"));
    ServiceView view;
    view.nodes.resize(nodes);
    Settlement out;
    LeaderFollower::settle(parameters, view, out);
    CHECK(out.problems.empty());
    CHECK(parameters.acks->number == acks);
  }
}

TEST_CASE("with read_from: followers the leader answers no read itself") {
  Parameters parameters;
  parameters.read_from = ReadFrom::followers;
  parameters.failover = Failover::none;
  Cluster cluster(3, parameters);
  cluster.start();
  cluster.run_until(1s);
  CHECK(latency(cluster, cluster.get(1, 7)) == 20ms);
  CHECK(latency(cluster, cluster.get(0, 7)) == 40ms);
  cluster.crash(1);
  cluster.run_for(300ms);
  for (int i = 0; i < 2; ++i) CHECK(succeeds(cluster, cluster.get(0, 7)));
  cluster.crash(2);
  cluster.run_for(300ms);
  CHECK_FALSE(succeeds(cluster, cluster.get(0, 7)));
}

TEST_CASE("a coordinator promotes the only standby when the lock expires") {
  Cluster cluster(2, patroni());
  cluster.start();
  cluster.run_until(15s);
  const auto lock = std::static_pointer_cast<LeaderLock>(cluster.service->view().external_state);
  const Duration expiry = lock->expires.time_since_epoch();
  CHECK(expiry > 35s);  // 30 s after a renewal within the last 10 s
  CHECK(expiry <= 45s);
  cluster.crash(0);
  cluster.run_until(expiry + 1s);  // for the dead node's answer
  CHECK_FALSE(cluster.leader());
  cluster.run_until(expiry + 1100ms);
  CHECK(cluster.leader() == 1);
  CHECK(succeeds(cluster, cluster.put(1, 7, 101)));
  cluster.boot(0);
  cluster.run_for(25s);
  CHECK(cluster.leaders() == 1);
  CHECK(cluster.held_by(0, 7) == 101);
}

TEST_CASE(
    "a primary that restarts in time keeps the lock, and so does one that loses its standby") {
  Cluster cluster(2, patroni());
  cluster.start();
  cluster.run_until(15s);
  cluster.crash(0);
  cluster.run_until(18s);
  cluster.boot(0);
  cluster.run_until(18100ms);
  CHECK(cluster.leader() == 0);
  cluster.cut({1}, {0, cluster.host_of_client(0)});
  cluster.run_until(200s);
  CHECK(cluster.leaders() == 1);
  CHECK(succeeds(cluster, cluster.put(0, 7, 101)));
}

TEST_CASE("a primary that is cut off stops under Patroni, and loses writes under Sentinel") {
  for (const bool sentinel : {false, true}) {
    Parameters parameters = patroni();
    if (sentinel) parameters.on_partition = OnPartition::availability;
    Cluster cluster(3, parameters);
    cluster.start();
    cluster.run_until(15s);
    cluster.cut({0}, {1, 2});
    CHECK(succeeds(cluster, cluster.put(0, 7, 101)));
    cluster.run_until(31s);  // the lease ended at 30 s
    CHECK(succeeds(cluster, cluster.put(0, 8, 102)) == sentinel);
    cluster.run_until(60s);
    CHECK(cluster.leaders() == (sentinel ? 2 : 1));
    cluster.heal();
    cluster.run_until(100s);
    CHECK(cluster.leaders() == 1);
    CHECK(cluster.converged());
    CHECK(cluster.held_by(0, 7) == nil);
    CHECK(cluster.held_by(0, 8) == nil);
  }
}

TEST_CASE("with min_acks: 0 the primary goes on alone, and its stale standby is not promoted") {
  Parameters parameters = patroni();
  parameters.replication = Replication::semi_synchronous;
  parameters.min_acks = 0;
  Cluster cluster(2, parameters);
  cluster.start();
  cluster.run_until(15s);
  CHECK(latency(cluster, cluster.put(0, 7, 101)) > 40ms);
  cluster.crash(1);
  cluster.run_until(25s);
  CHECK_FALSE(succeeds(cluster, cluster.put(0, 7, 102)));
  cluster.run_until(31s);  // nothing was heard between the renewals at 20 and 30 s
  CHECK(succeeds(cluster, cluster.put(0, 7, 103)));
  cluster.crash(0);
  cluster.boot(1);
  cluster.run_until(200s);
  CHECK_FALSE(cluster.leader());

  cluster.boot(0);
  cluster.run_until(260s);  // both are in sync again, so now the standby may take over
  REQUIRE(cluster.leader() == 0);
  cluster.crash(0);
  cluster.run_until(295s);
  CHECK(finish(cluster, cluster.get(1, 7)).response->values[0] == 103);
  CHECK(succeeds(cluster, cluster.put(1, 7, 104)));
}

}  // namespace
}  // namespace faultline::leader_follower
