// Messages that are alone on their connections. Oracle: RFC 6298's timeouts.
#include "sim/components/transport/many_connections.hpp"

#include <vector>

#include <doctest/doctest.h>

#include "sim/model/listener.hpp"

#include "tests/sim/components/transport/one_server.hpp"

namespace faultline::testing {
namespace {

/// A client, 10 ms from a node, who notes when he is told something.
class Reader final : public Listener {
 public:
  using Listener::Listener;
  void hear(EndpointId, const Notification&) override { told.push_back(context_.elapsed()); }
  void lose(EndpointId) override {}
  std::vector<Time> told;
};

struct Told {
  Told() : context(*world.clients[0], view, 0, random), reader(context) {
    world.clients[0]->start(&reader);
  }
  ~Told() { world.clients[0]->stop(); }
  void tell(ManyConnections& by) {
    const Notification news;
    faultline::tell<Listener>(world.service->endpoint(0), world.clients[0]->id(), news, by.get());
  }
  OneServer world{ConnectionSettings{}};
  ServiceView view;
  RandomStream random{1, "reader"};
  Context context;
  Reader reader;
};

TEST_CASE("a lost message is sent again after a round trip and 200 ms, then after twice that") {
  Told all;
  ManyConnections connections(all.world.service->endpoint(0), 60s);
  all.tell(connections);
  all.world.cut({0}, {1});
  all.tell(connections);
  all.world.run_for(300ms);  // sent at 0, 220
  all.world.heal();
  all.world.run_for(10s);
  // What was under way when the path was cut is lost, too.
  CHECK(all.reader.told.size() == 2);
  for (const Time told : all.reader.told) CHECK(told == Time{220ms + 440ms + 10ms});
  CHECK(all.world.service->endpoint(0).connections().retransmissions == 4);
}

TEST_CASE("what a server sends again counts where the connections were opened") {
  Told all;
  Endpoint& server = all.world.service->endpoint(0);
  ManyConnections connections(server, 60s, ManyConnections::Opener::receiver);
  all.world.cut({0}, {1});
  all.tell(connections);
  all.world.run_for(300ms);
  CHECK(server.connections().retransmissions == 0);
  CHECK(all.world.clients[0]->connections().retransmissions == 1);
}

TEST_CASE("it is given up after a while, or when the connections are closed, or its sender dies") {
  Told all;
  all.world.cut({0}, {1});
  ManyConnections impatient(all.world.service->endpoint(0), 500ms);
  all.tell(impatient);
  all.world.run_for(1s);  // sent at 0, 220, 660
  {
    ManyConnections closed(all.world.service->endpoint(0), 60s);
    all.tell(closed);
    all.world.run_for(100ms);  // it is lost, and waits until it is sent again
  }
  all.world.run_for(1s);
  {
    ManyConnections patient(all.world.service->endpoint(0), 60s);
    all.tell(patient);
    all.world.crash(0);
  }
  all.world.heal();
  all.world.run_for(60s);
  CHECK(all.reader.told.empty());
}

}  // namespace
}  // namespace faultline::testing
