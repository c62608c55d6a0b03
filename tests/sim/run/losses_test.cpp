// The ledger on histories that are written by hand. Operation n writes the value n + 1.
#include "sim/run/metrics/losses.hpp"

#include <chrono>
#include <map>
#include <vector>

#include <doctest/doctest.h>

namespace faultline::losses_test {
namespace {

using namespace std::chrono_literals;
using Fates = std::map<Value, Loss>;
constexpr EndpointId east{0};
constexpr EndpointId west{1};

/// One key on two nodes. Each request has a session of its own, and takes 1 ms.
class Store {
 public:
  /// A blind write that `node` holds when it is acknowledged.
  Value put(EndpointId node) { return hold(node, write(false)); }
  /// The same of an update that has read `basis`.
  Value update(EndpointId node, Value basis) {
    get(basis, true);
    return hold(node, write(true));
  }
  Value write(bool part) {
    Operation& operation = add(OperationKind::put, part);
    operation.written = history.operations.size();
    ++session;
    return operation.written;
  }
  void get(Value value, bool part) { add(OperationKind::get, part).observed = value; }
  /// Replication, after the acknowledgement.
  void copy(EndpointId node, Value value) { ledger.holds(now += 10ms, node, 0, value); }

  Losses close() {
    const auto both = [](Key, EndpointId) { return std::vector{east, west}; };
    FinalState end{now, {true}, both, [](Key, EndpointId, Value) { return false; }};
    end.was_cut = [this](EndpointId from, EndpointId to, Time since, Time) {
      return from != to && since < healed;
    };
    return find_losses(ledger, end);
  }
  Fates fates() {
    Fates found;
    for (const LostWrite& lost : close().writes) found[lost.value] = lost.how;
    return found;
  }

  RunHistory history{empty()};
  WriteLedger ledger{history, 2};
  Time now{};
  Time healed = never;  ///< a partition separates the nodes until then
  std::uint32_t session = 0;

 private:
  static History empty() {
    History none;
    none.workloads = {"users"};
    return none;
  }
  Operation& add(OperationKind kind, bool part) {
    Operation& operation = history.operations.emplace_back();
    operation.invoked = now += 10ms;
    operation.completed = now + 1ms;
    operation.kind = kind;
    operation.outcome = Outcome::ok;
    operation.session = session;
    operation.part = part;
    return operation;
  }
  Value hold(EndpointId node, Value value) {
    ledger.holds(now, node, 0, value);
    return value;
  }
};

TEST_CASE("writes that one node takes in turn are not lost, though another skips some") {
  Store store;
  store.copy(west, store.put(east));
  store.put(east);
  store.copy(west, store.put(east));
  CHECK(store.fates().empty());
}

TEST_CASE("of a side that loses a conflict, the last write is discarded") {
  Store store;
  store.put(east);
  const Value last = store.put(east);
  SUBCASE("by a later write of the other side") {
    store.copy(east, store.put(west));
    CHECK(store.fates() == Fates{{last, Loss::discarded}});
  }
  SUBCASE("though the partition healed between the two") {
    store.healed = store.now + 5ms;
    store.copy(east, store.put(west));
    CHECK(store.fates() == Fates{{last, Loss::discarded}});
  }
  SUBCASE("but not if it healed before both") {
    store.healed = store.now - 5ms;
    store.copy(east, store.put(west));
    CHECK(store.fates().empty());
  }
  SUBCASE("unless the other writer had read it") {
    store.get(last, false);
    store.copy(east, store.put(west));
    CHECK(store.fates().empty());
  }
  SUBCASE("or had written it") {
    --store.session;
    store.copy(east, store.put(west));
    CHECK(store.fates().empty());
  }
  SUBCASE("or the two overlapped") {
    store.now -= 10ms;
    store.copy(east, store.put(west));
    CHECK(store.fates().empty());
  }
  SUBCASE("or the sides have not met yet") {
    store.put(west);
    CHECK(store.fates().empty());
  }
}

TEST_CASE("a failover rolls back all that only the old leader had") {
  Store store;
  store.ledger.elected(store.now, east);
  store.copy(west, store.put(east));
  const Fates both{{store.put(east), Loss::rolled_back}, {store.put(east), Loss::rolled_back}};
  store.ledger.down(store.now += 1s, east);
  SUBCASE("not before another leads") { CHECK(store.fates().empty()); }
  SUBCASE("even if the key is written again") {
    store.ledger.elected(store.now += 1s, west);
    store.put(west);
    CHECK(store.fates() == both);
  }
}

TEST_CASE("a write that a replica passes over for an older one is rolled back") {
  Store store;
  store.put(east);
  const Value slow = store.write(false);
  store.ledger.received(store.now, east, 0, slow);
  SUBCASE("though the key is written again") { store.put(east); }
  SUBCASE("though a replica that lagged has overwritten it") {
    store.copy(west, slow);
    store.copy(east, store.put(west));
  }
  CHECK(store.fates().at(slow) == Loss::rolled_back);
}

TEST_CASE("a write that no replica got is rolled back if none newer came") {
  Store store;
  store.put(east);
  const Value cached = store.write(false);
  SUBCASE("the cache has crashed") { CHECK(store.fates() == Fates{{cached, Loss::rolled_back}}); }
  SUBCASE("the cache has flushed its successor") {
    store.copy(east, store.write(false));
    CHECK(store.fates().empty());
  }
}

TEST_CASE("a reported write counts once, however many nodes report it") {
  Store store;
  const Value dropped = store.put(east);
  store.put(east);
  store.ledger.conflict(store.now, 0);
  for (const EndpointId node : {east, west}) store.ledger.report({store.now, node, dropped});
  CHECK(store.close().writes.size() == 1);
}

TEST_CASE("updates that build on each other are not lost") {
  Store store;
  store.update(east, store.update(east, store.update(east, nil)));
  CHECK(store.close().updates.empty());
}

TEST_CASE("an update rests on what its slow read returned, though that began later") {
  Store store;
  store.session = 7;
  store.get(3, true);
  store.session = 0;
  REQUIRE(store.update(east, nil) == 3);
  store.session = 7;
  store.copy(east, store.write(true));
  CHECK(store.close().updates.empty());
}

TEST_CASE("an update of which nobody knows what it read breaks no chain") {
  Store store;
  store.update(east, store.update(east, store.update(east, nil)));
  store.history.operations[2].outcome = Outcome::unknown;
  store.history.operations[2].observed = nil;
  CHECK(store.close().updates.empty());
}

TEST_CASE("a transaction rests on one that began later, if it has read that") {
  Store store;
  const Value first = store.update(east, nil);
  store.get(6, true);
  const Value waiting = store.write(true);
  store.history.operations[waiting - 1].completed = Time{1s};
  REQUIRE(store.update(east, first) == 6);
  store.copy(east, waiting);
  CHECK(store.close().updates.empty());
}

TEST_CASE("a race loses updates and no write") {
  Store store;
  const auto first = static_cast<OperationId>(store.update(east, nil) - 1);
  const auto second = static_cast<OperationId>(store.update(east, nil) - 1);
  store.update(east, nil);
  store.put(east);  // it replaces only the third
  const Losses losses = store.close();
  CHECK(losses.updates == std::vector{first, second});
  CHECK(losses.writes.empty());
}

TEST_CASE("a conflict loses the whole chain of updates of one side") {
  Store store;
  const Value common = store.update(east, nil);
  store.copy(west, common);
  store.update(east, store.update(east, store.update(east, common)));
  SUBCASE("to an update") {
    store.copy(east, store.update(west, common));
    const Losses losses = store.close();
    CHECK(losses.updates.size() == 3);
    CHECK(losses.writes.size() == 1);
  }
  SUBCASE("and none to a blind write") {
    store.copy(east, store.put(west));
    CHECK(store.close().updates.empty());
  }
}

TEST_CASE("updates that were kept side by side are not lost") {
  Store store;
  store.update(east, nil);
  store.update(west, nil);
  for (const EndpointId node : {east, west}) store.copy(node, 0xD16E57);
  const Losses losses = store.close();
  CHECK(losses.updates.empty());
  CHECK(losses.writes.empty());
}

}  // namespace
}  // namespace faultline::losses_test
