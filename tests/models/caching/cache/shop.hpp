// A cache on a network of glass, a store of one node behind it, and clients who ask node by node.
// Every way takes 10 ms, so that a hit takes 20 ms and a miss 40.
#pragma once

#include <memory>
#include <utility>
#include <vector>

#include "models/caching/cache/cache.hpp"
#include "models/replication/leader_follower/leader_follower.hpp"

#include "tests/sim/model/cluster.hpp"

namespace faultline::testing {

using namespace std::chrono_literals;

/// A store of one node on a host of its own, which stands behind the service of `cluster`. It must
/// go before the cluster does, and after that service's nodes.
inline std::unique_ptr<Service> put_store_behind(Cluster& cluster) {
  const auto host = static_cast<HostId>(cluster.machines.size());
  cluster.machines.push_back(std::make_unique<Machine>(cluster.queue, HostSettings{}));
  Topology topology;
  topology.regions = {"region"};
  topology.hosts.resize(cluster.machines.size());
  auto settings = std::make_shared<leader_follower::Parameters>();
  settings->failover = leader_follower::Failover::none;
  ServiceView alone;
  alone.nodes.resize(1);
  alone.regions.resize(1);
  Settlement ignored;
  leader_follower::LeaderFollower::settle(*settings, alone, ignored);
  auto store = std::make_unique<Service>(
      cluster.world, topology,
      Service::Settings{.name = "store",
                        .model = &model<leader_follower::LeaderFollower>(),
                        .parameters = settings,
                        .hosts = {host}});
  cluster.held.resize(cluster.world.endpoints.size());
  store->start();
  cluster.service->set_upstreams({store->as_upstream()}, store.get());
  return store;
}

class Shop : public Cluster {
 public:
  explicit Shop(const cache::Parameters& parameters, std::size_t nodes = 1)
      : Cluster(model<cache::Cache>(), std::make_shared<cache::Parameters>(parameters),
                {.service = "cache", .nodes = nodes}),
        store(put_store_behind(*this)) {
    start();
    run_for(1s);
  }
  ~Shop() override {
    for (std::size_t node = 0; node < service->size(); ++node) crash(node);
    store.reset();
  }

  struct Answer {
    Response response;
    Duration took{0};
    bool here = false;
  };
  /// Asks now; the answer is there once it has come.
  const Answer& ask(OperationKind kind, Key key, Value value = nil, std::size_t node = 0) {
    answers_.push_back(std::make_unique<Answer>());
    Request request;
    request.kind = kind;
    request.key = key;
    request.value = value;
    request.size = value == nil ? 0 : 100;
    clients[0]->tasks().spawn(wait_for(*answers_.back(), node, request));
    return *answers_.back();
  }
  /// Asks and waits.
  Answer get(Key key, std::size_t node = 0) {
    return wait(ask(OperationKind::get, key, nil, node));
  }
  Answer put(Key key, Value value, std::size_t node = 0) {
    return wait(ask(OperationKind::put, key, value, node));
  }

  /// Requests that the store got so far.
  std::uint64_t asked_of_store() { return store->endpoint(0).requests_taken(); }
  Value in_store(Key key) const { return held_by(index_of(store->view().nodes[0]), key); }

  std::unique_ptr<Service> store;

 private:
  Answer wait(const Answer& answer) {
    while (!answer.here) run_for(1ms);
    return answer;
  }
  Task<> wait_for(Answer& answer, std::size_t node, Request request) {
    const Time begun = queue.now();
    const auto response =
        co_await call<Node>(*clients[0], service->endpoint(node).id(), request, 10s);
    answer.response = response.value_or(undecided(Error::timeout));
    answer.took = queue.now() - begun;
    answer.here = true;
  }
  std::vector<std::unique_ptr<Answer>> answers_;
};

/// A cache whose nodes take no time themselves.
inline cache::Parameters plain_cache() {
  cache::Parameters parameters;
  parameters.work = Distribution::constant(0);
  return parameters;
}

}  // namespace faultline::testing
