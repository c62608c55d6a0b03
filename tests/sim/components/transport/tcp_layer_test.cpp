// A stream delivers each message once and in order, whatever the network does to its packets.
#include "sim/components/transport/tcp_layer.hpp"

#include <numeric>
#include <vector>

#include <doctest/doctest.h>

#include "tests/sim/components/transport/one_server.hpp"

namespace faultline::testing::tcp_layer_test {
namespace {

struct Numbered final : MessagePacket {
  Numbered(int value, std::vector<int>& into) : number(value), arrivals(into) {
    arrive = [](Packet& packet) {
      auto& self = static_cast<Numbered&>(packet);
      self.arrivals.push_back(self.number);
    };
    release = [](Packet& packet) { delete &static_cast<Numbered&>(packet); };
  }
  int number;
  std::vector<int>& arrivals;
};

struct Connected : OneServer {
  explicit Connected(TcpSettings own = {}) : OneServer(ConnectionSettings{}) {
    const NetworkSettings in_order{.transport = NetworkSettings::TransportProtocol::tcp};
    layer = TransportRef(new TcpLayer(world, in_order, true, {own}, {0}));
    world.tcp = layer.get();
    world.cut = [this](HostId from, HostId to) { return network.cut(from, to); };
  }
  Connected(const Connected&) = delete;
  Connected& operator=(const Connected&) = delete;
  ~Connected() override { TcpLayer::of(world)->shut_down(); }

  void write(Bytes size = 100) {
    service->endpoint(0).send(*new Numbered(written++, arrivals), clients[0]->id(), size, "n", 0);
  }
  TransportRef layer;
  int written = 0;
  std::vector<int> arrivals;
};

TEST_CASE("tcp: loss, duplicates, jitter and partitions that come and go keep a stream whole") {
  Connected both;
  RandomStream dice(1, "weather");
  both.network.service_hosts = 2;
  both.network.duplication = 0.1;
  both.network.latency = [&](HostId, HostId, std::string_view) {
    return from_seconds(dice.uniform(0.005, 0.015));
  };
  for (int round = 0; round < 100; ++round) {
    for (int i = 0; i < 20; ++i) {
      both.write(dice.chance(0.1) ? 5000 : 100);
      both.run_for(dice.chance(0.1) ? 300ms : 1ms);
    }
    both.heal();
    both.network.loss = dice.chance(0.4) ? 0.2 : 0;
    if (dice.chance(0.15)) both.network.cuts.insert({0, 1});
    if (dice.chance(0.15)) both.network.cuts.insert({1, 0});
  }
  both.heal();
  both.network.loss = 0;
  both.run_for(200s);
  std::vector<int> all(2000);
  std::iota(all.begin(), all.end(), 0);
  CHECK(both.arrivals == all);
  CHECK(TcpLayer::of(both.world)->statistics().on_lossy_paths > 50);
}

TEST_CASE("tcp: a timeout drops what waits, and the next message opens the connection again") {
  Connected both({.timeout = 5s});
  both.write();
  both.cut({0}, {1});
  both.run_for(6s);
  both.write();
  both.heal();
  both.write();
  both.run_for(11ms);
  CHECK(both.arrivals == std::vector{2});
  both.run_for(60s);
  CHECK(both.arrivals == std::vector{2});
}

}  // namespace
}  // namespace faultline::testing::tcp_layer_test
