#include "sim/run/metrics/ledger.hpp"

#include <map>
#include <random>
#include <set>

#include <doctest/doctest.h>

namespace faultline {
namespace {

using namespace std::chrono_literals;

constexpr EndpointId node(std::uint32_t number) { return static_cast<EndpointId>(number); }

/// Key k lives on three of five nodes.
std::vector<EndpointId> three_of_five(Key key) {
  const auto first = static_cast<std::uint32_t>(key % 5);
  return {node(first), node((first + 1) % 5), node((first + 2) % 5)};
}

TEST_CASE("a key is diverged from the first replica's change to the last's") {
  ReplicaLedger ledger(three_of_five);
  ledger.holds(Time{1s}, node(0), 0, 7);
  CHECK(ledger.diverged() == 1);
  ledger.holds(Time{2s}, node(1), 0, 7);
  CHECK(ledger.diverged() == 1);
  ledger.holds(Time{3s}, node(2), 0, 7);
  CHECK(ledger.diverged() == 0);
}

TEST_CASE("what a node keeps for others is not a replica") {
  ReplicaLedger ledger(three_of_five);
  ledger.holds(Time{1s}, node(4), 0, 7);
  CHECK(ledger.diverged() == 0);
}

TEST_CASE("the count of diverged keys agrees with counting them out") {
  std::mt19937_64 bits(3);
  ReplicaLedger ledger(three_of_five);
  std::map<std::pair<Key, std::uint32_t>, Value>
      held;  // the oracle: everything, visited every time
  for (int step = 0; step < 3000; ++step) {
    const Key key = bits() % 12;
    if (bits() % 50 == 0) {
      const auto gone = static_cast<std::uint32_t>(bits() % 5);
      ledger.emptied(Time{1s}, node(gone));
      for (auto& [place, value] : held) {
        if (place.second == gone) value = nil;
      }
    } else {
      const auto on = static_cast<std::uint32_t>(index_of(three_of_five(key)[bits() % 3]));
      const Value value = 1 + bits() % 3;
      ledger.holds(Time{1s}, node(on), key, value);
      held[{key, on}] = value;
    }
    std::size_t diverged = 0;
    for (Key k = 0; k < 12; ++k) {
      std::set<Value> values;
      for (const EndpointId replica : three_of_five(k)) {
        values.insert(held[{k, static_cast<std::uint32_t>(index_of(replica))}]);
      }
      if (values.size() > 1) ++diverged;
    }
    REQUIRE(ledger.diverged() == diverged);
  }
}

TEST_CASE("reports that come together count as one after the other") {
  ReplicaLedger together(three_of_five);
  ReplicaLedger apart(three_of_five);
  std::mt19937_64 bits(4);
  for (int round = 0; round < 100; ++round) {
    std::vector<ReplicaLedger::Report> reports(bits() % (ReplicaLedger::most_reports + 1));
    for (ReplicaLedger::Report& report : reports) {
      report = {Time{1s * round}, node(static_cast<std::uint32_t>(bits() % 5)), bits() % 12,
                1 + bits() % 3};
      apart.holds(report.at, report.node, report.key, report.value);
    }
    together.hold(reports);
    REQUIRE(together.diverged() == apart.diverged());
    REQUIRE(together.take_divergence().total == apart.take_divergence().total);
  }
}

TEST_CASE("divergence is from the first replica's change to the last's") {
  ReplicaLedger ledger(three_of_five);
  ledger.holds(Time{1s}, node(0), 0, 7);
  ledger.holds(Time{2s}, node(0), 5, 8);
  for (const std::uint32_t replica : {1U, 2U}) ledger.holds(Time{4s}, node(replica), 0, 7);
  for (const std::uint32_t replica : {1U, 2U}) ledger.holds(Time{9s}, node(replica), 5, 8);
  ledger.holds(Time{10s}, node(0), 10, 9);  // is not over yet
  const ReplicaLedger::Divergence divergence = ledger.take_divergence();
  CHECK(divergence.spans == 2);
  CHECK(divergence.total == 10s);
  CHECK(divergence.longest == 7s);
  CHECK(ledger.take_divergence().spans == 0);
}

TEST_CASE("a watch ends when each key that had diverged has been equal once") {
  ReplicaLedger ledger(three_of_five);
  ledger.holds(Time{1s}, node(0), 0, 7);
  ledger.holds(Time{1s}, node(0), 5, 8);
  CHECK(ledger.watch(Time{2s}) == 0);
  ledger.holds(Time{3s}, node(0), 10, 9);  // diverges later: not this watch's business
  for (const std::uint32_t replica : {1U, 2U}) ledger.holds(Time{4s}, node(replica), 0, 7);
  CHECK(ledger.watches()[0].remaining == 1);
  for (const std::uint32_t replica : {1U, 2U}) ledger.holds(Time{6s}, node(replica), 5, 8);
  CHECK(ledger.watches()[0].keys == 2);
  CHECK(ledger.watches()[0].remaining == 0);
  CHECK(ledger.watches()[0].last == Time{6s});
  CHECK(ledger.diverged() == 1);
}

TEST_CASE("a node that starts once more has what it says, and no key diverges by that") {
  ReplicaLedger ledger(three_of_five);
  for (const Key key : {0U, 5U}) {
    for (const std::uint32_t replica : {0U, 1U, 2U}) ledger.holds(Time{1s}, node(replica), key, 7);
  }
  const auto spans = ledger.take_divergence().spans;
  REQUIRE(spans == 2);
  ledger.restarts(node(1));
  ledger.holds(Time{2s}, node(1), 0, 7);  // of the other nothing is left
  ledger.restarted(Time{2s}, node(1));
  CHECK(ledger.take_divergence().spans == 0);
  CHECK(ledger.diverged() == 1);
  CHECK(ledger.replicas()[0].values == std::vector<Value>{7, 7, 7});
  CHECK(ledger.replicas()[1].values == std::vector<Value>{7, nil, 7});
}

}  // namespace
}  // namespace faultline
