// One node in front of a linearizable store is linearizable itself. Each broken variant of it has
// to be caught by a history that is not; and the sound one must not be accused.
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "sim/check/consistency/linearizable.hpp"

#include "tests/models/caching/cache/shop.hpp"

namespace faultline::testing {
namespace {

using cache::Flaw;

/// What clients see who read and write a few keys while messages take all sorts of times.
History history_with(Flaw flaw, std::uint64_t seed) {
  cache::Parameters parameters = plain_cache();
  parameters.flaw = flaw;
  Shop shop(parameters);
  RandomStream random(seed, "clients");
  shop.network.latency = [&random](HostId, HostId, std::string_view) {
    return from_seconds(random.exponential(10e-3));
  };
  std::vector<const Shop::Answer*> answers;
  History history;
  for (Value value = 1; value <= 400; ++value) {
    shop.run_for(from_seconds(random.exponential(5e-3)));
    Operation operation;
    operation.intended = operation.invoked = shop.queue.now();
    operation.session = static_cast<std::uint32_t>(value);
    operation.key = random.below(3);
    operation.kind = random.chance(0.3) ? OperationKind::put : OperationKind::get;
    if (operation.writes()) operation.written = value;
    answers.push_back(&shop.ask(operation.kind, operation.key, operation.written));
    history.operations.push_back(operation);
  }
  shop.run_for(10s);
  for (std::size_t i = 0; i < answers.size(); ++i) {
    Operation& operation = history.operations[i];
    REQUIRE(answers[i]->here);
    operation.completed = operation.invoked + answers[i]->took;
    operation.outcome = answers[i]->response.outcome;
    if (!answers[i]->response.values.empty()) operation.observed = answers[i]->response.values[0];
  }
  history.workloads = {"clients"};
  history.regions = {"region"};
  return history;
}

bool is_linearizable(Flaw flaw, std::uint64_t seed) {
  return check_linearizable(history_with(flaw, seed)).verdict == Verdict::valid;
}

constexpr std::uint64_t seeds = 20;

TEST_CASE("a sound node is linearizable, whatever overtakes what") {
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    CAPTURE(seed);
    CHECK(is_linearizable(Flaw::none, seed));
  }
}

TEST_CASE("a node that is broken in one place is caught") {
  for (const Flaw flaw :
       {Flaw::keeps_overtaken_reads, Flaw::keeps_either_of_writes, Flaw::answers_during_writes}) {
    CAPTURE(static_cast<int>(flaw));
    std::uint64_t seed = 1;
    while (seed <= seeds && is_linearizable(flaw, seed)) ++seed;
    CHECK(seed <= seeds);
  }
}

}  // namespace
}  // namespace faultline::testing
