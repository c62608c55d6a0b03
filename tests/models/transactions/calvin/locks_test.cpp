// Within a shard: who runs side by side, and who waits.
#include <algorithm>
#include <vector>

#include <doctest/doctest.h>

#include "models/transactions/calvin/calvin.hpp"

#include "tests/sim/model/conversation.hpp"

namespace faultline::calvin {
namespace {

using namespace std::chrono_literals;

constexpr Duration work = 100ms;

/// Three nodes of four cores. Keys 1, 4, 7 ... live on node 1, and node 2 is asked.
struct Working : testing::Conversation<Calvin> {
  Working() : Conversation(with_work(), testing::Stage{}) { silent = true; }
  static Parameters with_work() {
    Parameters parameters;
    parameters.work = Distribution::constant(seconds(work));
    parameters.timeout = 1s;
    return parameters;
  }

  OperationId write(Key key) { return transact(2, {key}, 1, ++written); }
  OperationId read(Key key) { return transact(2, {key}, 0, nil); }
  /// For how many transactions' work it has waited, its own included. All else takes less than one.
  std::int64_t turns(OperationId id) const {
    REQUIRE(operation(id).outcome == Outcome::ok);
    return (operation(id).completed - operation(id).invoked) / work;
  }

  Value written = 0;
};

TEST_CASE("transactions that have no key in common use all cores") {
  Working talk;
  std::vector<OperationId> all;
  for (Key each = 0; each < 8; ++each) all.push_back(talk.write(1 + 3 * each));
  talk.run_for(2s);
  for (std::size_t each = 0; each < all.size(); ++each) {
    CHECK(talk.turns(all[each]) == (each < 4 ? 1 : 2));
  }
}

TEST_CASE("on one key those who read go together, and nobody overtakes who writes") {
  Working talk;
  const OperationId first = talk.write(1);
  const std::vector<OperationId> readers{talk.read(1), talk.read(1)};
  const OperationId second = talk.write(1);
  const OperationId last = talk.read(1);
  talk.run_for(2s);
  CHECK(talk.turns(first) == 1);
  for (const OperationId reader : readers) {
    CHECK(talk.turns(reader) == 2);
    CHECK(talk.operation(reader + 1).observed == 1);
  }
  CHECK(talk.turns(second) == 3);
  CHECK(talk.turns(last) == 4);
  CHECK(talk.operation(last + 1).observed == 2);
}

TEST_CASE("a line for one key holds up no other key in later epochs") {
  Working talk;
  for (int each = 0; each < 8; ++each) talk.write(1);
  talk.run_for(100ms);
  const OperationId other = talk.write(4);
  talk.run_for(2s);
  CHECK(talk.turns(other) == 1);
}

TEST_CASE("what was done ahead of earlier transactions is not done again after a restart") {
  Working talk;
  for (int each = 0; each < 3; ++each) talk.write(1);
  const OperationId ahead = talk.write(4);
  talk.network.cuts.insert({1, 2});  // its result is lost
  talk.run_for(200ms);
  REQUIRE(talk.held_by(1, 4) == 4);
  REQUIRE(talk.held_by(1, 1) == 1);
  talk.crash(1);
  talk.network.cuts.clear();
  talk.boot(1);
  talk.run_for(3s);
  CHECK(talk.held_by(1, 1) == 3);
  CHECK(talk.operation(ahead).outcome == Outcome::unknown);  // else it has read its own write
  CHECK(talk.node(0)->logged() == 0);
}

}  // namespace
}  // namespace faultline::calvin
