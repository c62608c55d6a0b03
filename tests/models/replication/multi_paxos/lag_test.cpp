// Replication lag, held requests and quorums by keyword. Every message takes 10 ms.
#include <string>

#include <doctest/doctest.h>

#include "models/replication/multi_paxos/multi_paxos.hpp"

#include "tests/sim/model/conversation.hpp"

namespace faultline::multi_paxos {
namespace {

using namespace std::chrono_literals;

TEST_CASE("a node that is cut off lags by the age of what it misses, and holds requests") {
  testing::Conversation<MultiPaxos> talk(Parameters{}, testing::Stage{});
  const auto lag = [&] { return talk.node(1)->gauges().replication_lag.value(); };
  talk.run_for(2s);
  CHECK(lag() == 0ms);
  talk.put(0, 7, 101);
  talk.run_for(300ms);
  CHECK(lag() == 10ms);
  talk.cut({1}, {0, 2});
  talk.put(0, 7, 102);
  talk.run_for(3010ms);
  CHECK(lag() == 3s);
  const OperationId held = talk.put(1, 7, 103);
  talk.run_for(2s);
  CHECK(talk.operation(held).outcome == Outcome::failed);
  CHECK(talk.operation(held).completed - talk.operation(held).invoked == 1020ms);
}

TEST_CASE("quorums may be given as majority or all") {
  Parameters given;
  MultiPaxos::parameters().assign(&given, "replication_quorum", std::string("Majority"));
  MultiPaxos::parameters().assign(&given, "election_quorum", std::string("all"));
  const testing::Conversation<MultiPaxos> talk(given, testing::Stage{.nodes = 4});
  CHECK(talk.parameters->replication_quorum->number == 3);
  CHECK(talk.parameters->election_quorum->number == 4);
}

}  // namespace
}  // namespace faultline::multi_paxos
