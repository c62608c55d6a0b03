// How often snapshot isolation is not enough, and what it costs to make it so, against the rate at
// which transactions overlap by chance.
#include <cmath>

#include <doctest/doctest.h>

#include "models/transactions/percolator/percolator.hpp"
#include "sim/check/history/transaction.hpp"
#include "sim/check/isolation/isolation.hpp"

#include "tests/sim/model/conversation.hpp"

namespace faultline::percolator {
namespace {

using namespace std::chrono_literals;
using Talk = testing::Conversation<Percolator>;

struct Shift {
  std::size_t skews;
  std::size_t aborted;
};

constexpr int transactions = 4000;
constexpr double per_second = 1;

/// Two doctors, on nodes 1 and 2. Each transaction reads both, and changes one of them. They come
/// at random, through node 3.
Shift work(Isolation isolation) {
  Parameters parameters;
  parameters.isolation = isolation;
  parameters.durability = Durability::memory;
  Talk talk(parameters, testing::Stage{.nodes = 4, .clients = 40});
  talk.silent = true;
  RandomStream random(1, "doctors");
  for (int i = 0; i < transactions; ++i) {
    const std::vector<Key> keys =
        random.chance(0.5) ? std::vector<Key>{1, 2} : std::vector<Key>{2, 1};
    talk.transact(3, keys, 1, static_cast<Value>(i + 1), static_cast<std::size_t>(i % 40));
    talk.run_for(from_seconds(random.exponential(1 / per_second)));
  }
  talk.run_for(1s);
  const IsolationResult judged = check_isolation(transactions_of(talk.history).history);
  REQUIRE(judged.refused.empty());
  CHECK(judged[IsolationLevel::strong_snapshot_isolation].verdict == Verdict::valid);
  const FoundAnomaly* skew = judged.find(Anomaly::write_skew);
  return {skew == nullptr ? 0 : skew->count, talk.count(transaction_aborted)};
}

/// 99.9 % of all counts of rare events are as near to what is expected.
bool as_expected(std::size_t count, double expected) {
  return std::abs(static_cast<double>(count) - expected) < 3.3 * std::sqrt(expected);
}

TEST_CASE("half of those that overlap change the same doctor, half are write skew") {
  // Between its two visits to the oracle a transaction reads and locks: three round trips. So many
  // begin before the one ahead of them has a commit timestamp.
  const double overlapping = transactions * per_second * seconds(3 * 20ms);

  const Shift snapshot = work(Isolation::snapshot);
  CAPTURE(snapshot.skews);
  CAPTURE(snapshot.aborted);
  CHECK(as_expected(snapshot.skews, overlapping / 2));
  CHECK(as_expected(snapshot.aborted, overlapping / 2));

  const Shift serializable = work(Isolation::serializable);
  CAPTURE(serializable.aborted);
  CHECK(serializable.skews == 0);
  CHECK(as_expected(serializable.aborted, overlapping));
}

}  // namespace
}  // namespace faultline::percolator
