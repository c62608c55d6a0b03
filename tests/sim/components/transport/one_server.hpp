// A client, a server 10 ms away, and a connection between them on a network of glass.
#pragma once

#include <memory>
#include <utility>
#include <vector>

#include "sim/components/transport/connect.hpp"
#include "sim/components/transport/flow.hpp"

#include "tests/sim/model/cluster.hpp"
#include "tests/sim/scenario/workload/scripted.hpp"

namespace faultline::testing {

class OneServer : public Cluster {
 public:
  explicit OneServer(const ConnectionSettings& how, Duration patience = 1s)
      : Cluster(model<Scripted>(), parameters(), Stage{.nodes = 1}), settings_(how) {
    director.queue = &queue;
    director.script = [](const Call&) { return after(Duration{0}); };
    start();
    connections = connect(*clients[0], settings_, patience);
    patience_ = patience;
  }
  ~OneServer() override {
    clients[0]->stop();
    connections = {};
  }

  /// Asks now. What becomes of it stands in `took`, by request; zero: no answer.
  void ask(Bytes size = 0) {
    Request request;
    request.kind = OperationKind::put;
    request.operation = static_cast<OperationId>(took.size());
    request.size = size;
    took.emplace_back(0);
    clients[0]->tasks().spawn(converse(request));
  }
  /// One request a step.
  void ask_each(Duration step, int times) {
    for (int i = 0; i < times; ++i) {
      ask();
      run_for(step);
    }
  }
  /// What is sent at this instant is lost.
  void ask_and_lose() {
    cut({1}, {0});
    ask();
    heal();
  }

  Director director;
  std::vector<Duration> took;
  TransportRef connections;

 private:
  std::shared_ptr<Scripted::Parameters> parameters() {
    return std::make_shared<Scripted::Parameters>(Scripted::Parameters{&director});
  }
  Task<> converse(Request request) {
    const Time begun = queue.now();
    const EndpointId server = service->endpoint(0).id();
    Replies<Response> replies =
        faultline::ask<Node>(*clients[0], std::span(&server, 1), request, connections.get());
    if (co_await replies.until(1, patience_)) took[request.operation] = queue.now() - begun;
  }
  ConnectionSettings settings_;
  Duration patience_{0};
};

}  // namespace faultline::testing
