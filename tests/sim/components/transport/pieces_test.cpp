// The parts of a connection that need no network. Oracles: the RFCs' own rules and numbers, and the
// closed form of slow start.
#include <chrono>
#include <cmath>
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "sim/components/transport/congestion_window.hpp"
#include "sim/components/transport/handshake.hpp"
#include "sim/components/transport/reassembly.hpp"
#include "sim/components/transport/retransmission_timeout.hpp"
#include "sim/components/transport/sent_packets.hpp"

#include "tests/support/close_to.hpp"

namespace faultline::testing {
namespace {

using namespace std::chrono_literals;
using Numbers = std::vector<std::uint64_t>;

TEST_CASE("a window without loss doubles each round trip (Cardwell, Savage and Anderson 2000)") {
  for (const int initial : {1, 3, 10}) {
    CongestionWindow window(initial);
    std::size_t sent = 0;
    for (int round_trips = 1; round_trips <= 7; ++round_trips) {
      const std::size_t now = window.packets();
      sent += now;
      CAPTURE(initial);
      CAPTURE(round_trips);
      CHECK(std::log2(static_cast<double>(sent) / initial + 1) == close_to(round_trips));
      for (std::size_t i = 0; i < now; ++i) window.acknowledged();
    }
  }
}

TEST_CASE("a loss halves the window, then it grows by one each round trip (RFC 5681)") {
  CongestionWindow window(10);
  for (int i = 0; i < 30; ++i) window.acknowledged();
  window.lost();
  CHECK(window.packets() == 20);
  for (std::size_t packets = 20; packets < 30; ++packets) {
    CHECK(window.packets() == packets);
    for (std::size_t i = 0; i <= packets; ++i) window.acknowledged();  // 1 / w each, w growing
  }
}

TEST_CASE("a timeout leaves one packet, and slow start up to half of what it was (RFC 5681)") {
  CongestionWindow window(40);
  window.timed_out();
  CHECK(window.packets() == 1);
  for (int i = 0; i < 19; ++i) window.acknowledged();
  CHECK(window.packets() == 20);
  for (int i = 0; i < 19; ++i) window.acknowledged();
  CHECK(window.packets() == 20);
}

TEST_CASE("a timeout follows round trips and their variation (RFC 6298)") {
  RetransmissionTimeout timeout(1ms);
  CHECK(timeout.value() == 1s);  // (2.1)
  timeout.measured(100ms);       // (2.2): 100 + 4 * 50
  CHECK(timeout.value() == 300ms);
  timeout.measured(180ms);  // (2.3): 3/4 * 50 + 1/4 * 80, then 7/8 * 100 + 1/8 * 180
  CHECK(timeout.value() == 110ms + 4 * 57500us);
  timeout.expired();  // (5.5)
  timeout.expired();
  CHECK(timeout.value() == 4 * 340ms);
  for (int i = 0; i < 20; ++i) timeout.expired();
  CHECK(timeout.value() == 60s);  // (2.5)
  timeout.measured(110ms);
  CHECK(timeout.value() < 1s);
  RetransmissionTimeout steady(200ms);
  for (int i = 0; i < 100; ++i) steady.measured(10ms);
  CHECK(steady.value() == 210ms);
}

TEST_CASE("a packet is lost when one has arrived that was sent three after it") {
  SentPackets sent;
  Numbers lost;
  const auto note = [&lost](std::uint64_t, std::uint64_t piece) { lost.push_back(piece); };
  for (std::uint64_t piece = 0; piece < 6; ++piece) sent.add(Time{piece * 1ms}, piece);
  CHECK(sent.acknowledged(0, 1, note).arrived == 1);
  CHECK(sent.acknowledged(2, 1, note).arrived == 1);  // 1 is missing
  CHECK(sent.acknowledged(3, 1, note).arrived == 1);
  CHECK(lost.empty());
  CHECK(sent.under_way() == 3);
  CHECK(sent.acknowledged(4, 1, note).sent_at == Time{4ms});
  CHECK(lost == Numbers{1});
  CHECK(sent.under_way() == 1);
  // Sent again it is another packet, and may be lost again.
  CHECK(sent.add(Time{9ms}, 1) == 6);
  for (std::uint64_t piece = 6; piece < 9; ++piece) sent.add(Time{10ms}, piece);
  for (std::uint64_t number = 7; number < 10; ++number) sent.acknowledged(number, 1, note);
  CHECK(lost == Numbers{1, 5, 1});
  CHECK(sent.under_way() == 0);
  CHECK(sent.acknowledged(6, 9, note).arrived == 0);  // late: nothing new
}

TEST_CASE("an acknowledgement also tells of those whose own was lost, a timeout of none") {
  SentPackets sent;
  Numbers lost;
  const auto note = [&lost](std::uint64_t, std::uint64_t piece) { lost.push_back(piece); };
  for (std::uint64_t piece = 0; piece < 8; ++piece) sent.add(Time{}, piece);
  CHECK(sent.acknowledged(5, 6, note).arrived == 6);
  CHECK(lost.empty());
  CHECK(sent.under_way() == 2);
  sent.give_up([&lost](std::uint64_t piece) { lost.push_back(piece); });
  CHECK(lost == Numbers{6, 7});
  CHECK(sent.under_way() == 0);
  CHECK(sent.next() == 8);
}

TEST_CASE("a lost acknowledgement lengthens a round trip, and a lost packet does not") {
  for (const std::uint64_t second_piece : {0U, 1U}) {
    SentPackets sent;
    sent.add(Time{1s}, 0);
    sent.add(Time{2s}, second_piece);
    const auto news = sent.acknowledged(1, second_piece + 1, [](std::uint64_t, std::uint64_t) {});
    CHECK(news.oldest == (second_piece == 1 ? Time{1s} : never));
  }
}

TEST_CASE("TCP hands on what comes in order, QUIC what comes") {
  const auto read = [](bool in_order) {
    Reassembly reassembly(in_order);
    std::vector<Numbers> all;
    for (const std::uint64_t piece : Numbers{0, 2, 3, 2, 1, 4, 0}) {
      all.emplace_back();
      reassembly.arrived(piece, [&all](std::uint64_t each) { all.back().push_back(each); });
    }
    CHECK(reassembly.complete() == 5);
    return all;
  };
  CHECK(read(true) == std::vector<Numbers>{{0}, {}, {}, {}, {1, 2, 3}, {4}, {}});
  CHECK(read(false) == std::vector<Numbers>{{0}, {2}, {3}, {}, {1}, {4}, {}});
}

TEST_CASE("what does not go together is refused, with what would") {
  const auto refused = [](const ConnectionSettings& settings) {
    std::string parameters;
    for (const ConnectionProblem& problem : problems_of(settings)) parameters += problem.parameter;
    return parameters;
  };
  CHECK(refused({}).empty());
  CHECK(refused({.protocol = Protocol::udp}).empty());
  CHECK(refused({.tls = TlsVersion::tls_1_3}) == "tls");
  CHECK(refused({.protocol = Protocol::udp, .keep_alive = 1s}) == "keep_alive");
  CHECK(refused({.protocol = Protocol::http_2, .limit = 6}) == "limit");
  CHECK(refused({.protocol = Protocol::http_3, .tls = TlsVersion::tls_1_2}) == "tls");
  CHECK(refused({.protocol = Protocol::http_3, .resumption = Resumption::early_data}).empty());
  CHECK(refused({.protocol = Protocol::http_2, .resumption = Resumption::session}) == "resumption");
  CHECK(refused({.protocol = Protocol::http_2,
                 .tls = TlsVersion::tls_1_2,
                 .resumption = Resumption::early_data}) == "resumption");
}

}  // namespace
}  // namespace faultline::testing
