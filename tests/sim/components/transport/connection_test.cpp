// Connections on a network that loses what the test wants: a round trip takes 20 ms, all else
// nothing.
#include <algorithm>
#include <cmath>
#include <vector>

#include <doctest/doctest.h>

#include "sim/core/statistics/interval.hpp"

#include "tests/sim/components/transport/one_server.hpp"
#include "tests/support/figures.hpp"

namespace faultline::testing {
namespace {

using Durations = std::vector<Duration>;

constexpr Duration round_trip = 20ms;

ConnectionSettings over(Protocol protocol) { return {.protocol = protocol, .signature = 0ns}; }

// TCP: RFC 9293, section 3.5. TLS 1.2: RFC 5246, section 7.3; 1.3: RFC 8446, section 2. QUIC: RFC
// 9001, section 4.
TEST_CASE("the first request waits for the handshake, as many round trips as the RFCs say") {
  struct Row {
    Protocol protocol;
    std::optional<TlsVersion> tls;
    std::optional<Resumption> resumption;
    int first;  ///< round trips, that of the request itself included
    int second;
  };
  using enum Protocol;
  using enum TlsVersion;
  using enum Resumption;
  const std::vector<Row> rows{{udp, {}, {}, 1, 1},
                              {http_1_1, {}, {}, 2, 2},
                              {http_1_1, tls_1_2, {}, 4, 4},
                              {http_1_1, tls_1_2, session, 4, 3},
                              {http_2, tls_1_3, {}, 3, 3},
                              {http_2, tls_1_3, session, 3, 3},
                              {http_2, tls_1_3, early_data, 3, 2},
                              {http_3, {}, {}, 2, 2},
                              {http_3, {}, session, 2, 2},
                              {http_3, {}, early_data, 2, 1}};
  for (const Row& row : rows) {
    ConnectionSettings settings{
        .protocol = row.protocol, .tls = row.tls, .resumption = row.resumption, .signature = 0ns};
    if (row.protocol != udp) settings.keep_alive = 0ns;
    OneServer server(settings);
    server.ask_each(1s, 2);
    CAPTURE(static_cast<int>(row.protocol));
    CHECK(server.took == Durations{row.first * round_trip, row.second * round_trip});
  }
}

TEST_CASE("the server's processor signs, and but once for a session") {
  OneServer server({.protocol = Protocol::http_1_1,
                    .tls = TlsVersion::tls_1_3,
                    .resumption = Resumption::session,
                    .keep_alive = 0ns,
                    .signature = 2ms});
  server.ask_each(1s, 2);
  CHECK(server.took == Durations{3 * round_trip + 2ms, 3 * round_trip});
  CHECK(server.machines[0]->core_busy() == 2ms);
}

TEST_CASE("a transfer takes a round trip for each doubling of the window (RFC 6928: from 10)") {
  struct Row {
    int packets;
    int round_trips;
  };
  for (const Row row : {Row{10, 1}, Row{11, 2}, Row{30, 2}, Row{31, 3}, Row{70, 3}, Row{71, 4}}) {
    OneServer server(over(Protocol::http_1_1));
    server.ask(static_cast<Bytes>(row.packets) * bytes_in_a_packet - Request{}.bytes());
    server.run_for(1s);
    CAPTURE(row.packets);
    CHECK(server.took == Durations{(1 + row.round_trips) * round_trip});
  }
}

// A request each 5 ms; that at 0 is lost. The acknowledgement of the one at 5 ms comes at 25 ms
// and tells so; what is sent again then is answered at 45 ms.
TEST_CASE("behind a lost packet all wait with HTTP/2, with HTTP/3 only its own request") {
  const auto latencies = [](Protocol protocol) {
    OneServer server(over(protocol));
    server.ask();
    server.run_for(100ms);  // the handshake is over
    server.ask_and_lose();
    server.run_for(5ms);
    server.ask_each(5ms, 9);
    server.run_for(1s);
    return Durations(server.took.begin() + 1, server.took.end());
  };
  CHECK(latencies(Protocol::http_2) ==
        Durations{45ms, 40ms, 35ms, 30ms, 25ms, 20ms, 20ms, 20ms, 20ms, 20ms});
  CHECK(latencies(Protocol::http_3) ==
        Durations{45ms, 20ms, 20ms, 20ms, 20ms, 20ms, 20ms, 20ms, 20ms, 20ms});
  // A connection for each: none of them tells what became of the other, so the timeout has to.
  CHECK(latencies(Protocol::http_1_1) ==
        Durations{240ms, 40ms, 40ms, 40ms, 40ms, 40ms, 40ms, 40ms, 40ms, 20ms});
}

TEST_CASE("small requests that wait for the window share packets") {
  OneServer server({.protocol = Protocol::http_2, .initial_window = 2});
  server.ask();
  server.run_for(100ms);
  for (int i = 0; i < 40; ++i) server.ask();  // of 32 bytes: 38 fit into the third packet
  server.run_for(1s);
  const auto& calls = server.director.calls;
  REQUIRE(calls.size() == 41);
  CHECK(calls[2].at == Time{110ms});
  CHECK(calls[3].at == Time{130ms});  // the first acknowledgement let it go
  CHECK(calls[40].at == Time{130ms});
}

TEST_CASE("with nothing behind it, a lost packet is sent again after the timeout") {
  const auto latency = [](Protocol protocol) {
    OneServer server(over(protocol));
    server.ask_each(100ms, 40);  // the variation of round trips has died out
    server.ask_and_lose();
    server.run_for(2s);
    return server.took.back();
  };
  CHECK(latency(Protocol::http_2) == 200ms + 2 * round_trip);  // Linux: tcp_rto_min
  CHECK(latency(Protocol::http_3) == 25ms + 2 * round_trip);   // RFC 9002: max_ack_delay
  CHECK(latency(Protocol::udp) == 0ms);                        // is lost
}

TEST_CASE("connections are counted, with their handshakes and what was sent again") {
  OneServer server({.protocol = Protocol::http_1_1,
                    .tls = TlsVersion::tls_1_3,
                    .resumption = Resumption::session,
                    .keep_alive = 1s});
  const ConnectionCounts& counts = server.clients[0]->connections();
  server.ask_each(100ms, 3);
  CHECK(counts.opened == 1);
  CHECK(counts.requests == 3);
  CHECK(counts.retransmissions == 0);
  server.ask_and_lose();
  server.run_for(2s);
  CHECK(counts.retransmissions == 1);
  server.ask_each(100ms, 2);
  CHECK(counts.opened == 2);  // nobody had needed the first for a second
  CHECK(counts.closed == 1);
  CHECK(counts.requests == 6);
  CHECK(counts.full_handshakes == 1);
}

TEST_CASE("an old connection takes no more requests, and ends when it has answered those it took") {
  for (const Protocol protocol : {Protocol::http_1_1, Protocol::http_2, Protocol::http_3}) {
    OneServer server({.protocol = protocol, .lifetime = 1s});
    server.director.script = [](const Call&) { return after(70ms); };
    server.ask_each(50ms, 60);  // some two of them are under way at any time
    server.run_for(1s);
    const ConnectionCounts& counts = server.clients[0]->connections();
    CAPTURE(static_cast<int>(protocol));
    CHECK(std::count(server.took.begin(), server.took.end(), Duration{0}) == 0);
    CHECK(server.director.calls.size() == 60);
    // Three generations, of one connection each, or of as many as there are requests under way.
    const std::uint64_t each = protocol == Protocol::http_1_1 ? 3 : 1;
    CHECK(counts.opened >= 3 * (each - 1));
    CHECK(counts.opened <= 3 * each);
    CHECK(counts.opened - counts.closed <= each);
  }
}

TEST_CASE("a lost first packet costs a second (RFC 6298)") {
  OneServer server(over(Protocol::http_2), 5s);
  server.ask_and_lose();
  server.run_for(5s);
  CHECK(server.took == Durations{1s + 2 * round_trip});
}

// Mathis, Semke, Mahdavi and Ott (CCR 27(3), 1997): C / sqrt(p) packets a round trip, with C = 1.22
// if losses come evenly, and 1.31 if by chance. That leaves out that nothing grows while a loss is
// repaired, so ours is a little below the second.
TEST_CASE("a long transfer under loss is as fast as the macroscopic model has it") {
  constexpr double loss = 1e-3;
  constexpr int packets = 20'000;
  OneServer server(over(Protocol::http_2), 1000s);
  server.network.loss = loss;
  std::vector<double> constants;
  for (int transfer = 0; transfer <= 60; ++transfer) {
    server.ask(packets * bytes_in_a_packet);
    while (server.took.back() == 0ns) server.run_for(10ms);
    if (transfer == 0) continue;  // it began with slow start
    constants.push_back(packets * seconds(round_trip) / seconds(server.took.back()) *
                        std::sqrt(loss));
  }
  const Estimate ours = mean_interval(constants, 0.99);
  note_figure("Mathis et al. 1997: packets a round trip under loss", "1 in 1,000 lost", "packets",
              1.31 / std::sqrt(loss), ours.value / std::sqrt(loss));
  CAPTURE(ours.value);
  CHECK(ours.high > 1.22);
  CHECK(ours.low < 1.31);
  CHECK(ours.half_width() < 0.06);
}

TEST_CASE("a datagram that takes several packets needs them all") {
  OneServer server(over(Protocol::udp));
  server.network.loss = 0.01;
  constexpr int times = 4000;
  for (int i = 0; i < times; ++i) server.ask(20 * 1472 - Request{}.bytes());
  server.run_for(2s);
  const auto lost = std::count(server.took.begin(), server.took.end(), Duration{0});
  const double expected = 1 - std::pow(0.99, 21);  // and the answer
  const double error = std::sqrt(expected * (1 - expected) / times);
  CHECK(std::abs(static_cast<double>(lost) / times - expected) < 4.5 * error);
}

TEST_CASE("whatever the network loses, all arrives, and once") {
  for (const Protocol protocol : {Protocol::http_1_1, Protocol::http_2, Protocol::http_3}) {
    OneServer server(over(protocol), 1000s);
    server.network.loss = 0.2;
    server.network.duplication = 0.2;
    server.network.service_hosts = 2;  // all may be duplicated
    for (int i = 0; i < 100; ++i) server.ask(static_cast<Bytes>(i) * 500);
    server.run_for(1000s);
    CAPTURE(static_cast<int>(protocol));
    CHECK(std::count(server.took.begin(), server.took.end(), Duration{0}) == 0);
    CHECK(server.director.calls.size() == 100);
  }
}

TEST_CASE("with HTTP/1.1 requests wait if there are as many connections as may be") {
  OneServer server({.protocol = Protocol::http_1_1, .limit = 2});
  for (int i = 0; i < 5; ++i) server.ask();
  server.run_for(1s);
  CHECK(server.took == Durations{40ms, 40ms, 60ms, 60ms, 80ms});
}

TEST_CASE("who has waited longest for a connection has the next one, whatever became of the last") {
  OneServer closing({.protocol = Protocol::http_1_1, .limit = 1, .keep_alive = 0s});
  for (int i = 0; i < 4; ++i) closing.ask();
  closing.run_for(1s);
  CHECK(closing.took == Durations{40ms, 80ms, 120ms, 160ms});

  OneServer restarting({.protocol = Protocol::http_1_1, .limit = 1});
  restarting.ask_each(100ms, 1);
  restarting.crash(0);
  restarting.run_for(100ms);
  restarting.boot(0);
  for (int i = 0; i < 3; ++i) restarting.ask();
  restarting.run_for(1s);
  CHECK(restarting.took == Durations{40ms, 60ms, 80ms, 100ms});
}

TEST_CASE(
    "a server that has restarted knows of no connection, and the request goes over a new one") {
  for (const Protocol protocol : {Protocol::http_1_1, Protocol::http_2, Protocol::http_3}) {
    OneServer server(over(protocol));
    server.ask_each(100ms, 1);
    server.crash(0);
    server.run_for(100ms);
    server.boot(0);
    server.run_for(100ms);
    server.ask_each(100ms, 2);
    CAPTURE(static_cast<int>(protocol));
    CHECK(server.took == Durations{2 * round_trip, 3 * round_trip, round_trip});
    CHECK(server.director.calls.size() == 3);
  }
}

TEST_CASE("what a dead server does not answer is not waited for on the same connection for ever") {
  for (const Protocol protocol : {Protocol::http_1_1, Protocol::http_2, Protocol::http_3}) {
    OneServer server(over(protocol), 500ms);
    server.ask_each(100ms, 1);
    server.cut({0}, {1});
    server.ask_each(1s, 10);
    server.heal();
    server.ask_each(1s, 2);
    CAPTURE(static_cast<int>(protocol));
    CHECK(std::count(server.took.begin(), server.took.end(), Duration{0}) == 10);
    CHECK(server.took.back() == round_trip);
  }
}

TEST_CASE("a client that dies leaves nothing behind, whatever is under way") {
  const ConnectionSettings plain{.protocol = Protocol::http_2, .tls = TlsVersion::tls_1_3};
  ConnectionSettings stream = plain;
  stream.api = Api::grpc;
  stream.stream = true;
  stream.coding = 5e6;  // 4 ms each
  for (int instant = 0; instant < 200; instant += 5) {
    OneServer server(instant < 100 ? plain : stream);
    server.director.script = [](const Call&) { return after(7ms); };
    for (int i = 0; i < 20; ++i) server.ask(20'000);
    server.run_for(Duration(instant % 100 * 1ms));
    server.clients[0]->stop();
    server.connections = {};
    const std::size_t arrived = server.director.calls.size();
    server.run_for(1s);
    CHECK(server.director.calls.size() == arrived);
  }
}

}  // namespace
}  // namespace faultline::testing
