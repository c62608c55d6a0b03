// One node that asks the nodes of another service, whose answers a test writes.
#pragma once

#include <memory>
#include <utility>

#include "models/serving/microservice/microservice.hpp"

#include "tests/sim/model/cluster.hpp"
#include "tests/sim/scenario/workload/scripted.hpp"

namespace faultline::testing {

/// A client, a node that does nothing but call, and `servers` behind it. All are 10 ms apart.
class TwoTiers : public Cluster {
 public:
  explicit TwoTiers(const CallSettings& call, std::size_t servers = 3,
                    std::optional<std::int64_t> window = std::nullopt)
      : Cluster(model<microservice::Microservice>(), parameters(call),
                Stage{.nodes = 1, .clients = 1 + servers}) {
    director.queue = &queue;
    director.script = [](const Call&) { return after(Duration{0}); };
    Topology topology;
    topology.regions = {"region"};
    Service::Settings settings;
    settings.name = "behind";
    settings.model = &model<Scripted>();
    settings.parameters = std::make_shared<Scripted::Parameters>(
        Scripted::Parameters{&director, Contact::round_robin, window});
    for (std::size_t host = 0; host < 2 + servers; ++host) {
      topology.hosts.push_back({"host" + std::to_string(host), 0, 0, {}});
      if (host >= 2) settings.hosts.push_back(static_cast<HostId>(host));
    }
    behind = std::make_unique<Service>(world, topology, std::move(settings));
    service->set_upstreams({behind->as_upstream()}, nullptr);
    behind->start();
    start();
  }
  ~TwoTiers() override {
    service->crash(0, DiskFate::kept);  // its tasks wait for the service behind
    behind.reset();
  }

  /// The client asks, and waits for as long as it takes.
  void ask(OperationKind kind, Duration patience = Duration{0}) {
    Request request;
    request.kind = kind;
    request.value = 7;
    if (patience > Duration{0}) request.deadline = queue.now() + patience;
    ask(request);
  }
  void ask(Request request) {
    request.key = 1;
    request.operation = ++operations_;
    clients[0]->tasks().spawn(converse(request));
  }

  Director director;
  std::unique_ptr<Service> behind;
  std::vector<Response> answers;  ///< that the client got
  std::vector<Time> answered_at;

 private:
  static std::shared_ptr<microservice::Parameters> parameters(const CallSettings& call) {
    auto parameters = std::make_shared<microservice::Parameters>();
    parameters->work = Distribution::constant(0);
    parameters->call = call;
    return parameters;
  }
  Task<> converse(Request request) {
    const auto answer =
        co_await call<Node>(*clients[0], service->endpoint(0).id(), request, std::chrono::hours(1));
    if (!answer) co_return;
    answers.push_back(*answer);
    answered_at.push_back(queue.now());
  }
  OperationId operations_ = 0;
};

}  // namespace faultline::testing
