// What the scans of a large run find, against the same found in memory, on random histories.
#include <algorithm>
#include <set>
#include <tuple>
#include <vector>

#include <doctest/doctest.h>

#include "sim/check/consistency/hierarchy.hpp"
#include "sim/check/consistency/strong_eventual.hpp"
#include "sim/core/random.hpp"
#include "sim/run/sampling/query_batches.hpp"
#include "sim/run/sampling/sample.hpp"

namespace faultline::testing {
namespace {

const std::vector<std::uint16_t> everybody{0};

class MixedDice {
 public:
  explicit MixedDice(std::uint64_t seed) : state_(seed << 32U) {}
  std::uint32_t below(std::size_t bound) {
    return static_cast<std::uint32_t>(scatter(++state_) % bound);
  }
  Duration up_to(std::size_t bound) { return Duration{1 + below(bound)}; }
  Outcome outcome(std::size_t one_in) {
    return below(one_in) > 0 ? Outcome::ok : below(2) > 0 ? Outcome::unknown : Outcome::failed;
  }

 private:
  std::uint64_t state_;
};

History empty_history() {
  History history;
  history.workloads = {"clients"};
  history.regions = {"here"};
  return history;
}

/// Gets, puts, updates and queries that overlap, and often begin and end at the same instants.
/// Reads return any writes of their key that began before they ended, mostly recent ones.
History random_history(MixedDice& dice, std::size_t keys) {
  History history = empty_history();
  std::vector<Operation>& all = history.operations;
  Time now{};
  for (std::uint32_t session = 0; session < 400; ++session) {
    now += Duration{dice.below(4)};
    Operation operation;
    operation.invoked = now;
    operation.completed = now + dice.up_to(12);
    operation.session = session;
    operation.key = dice.below(keys);
    operation.outcome = dice.outcome(keys == 1 ? 200 : 30);
    const std::uint32_t kind = dice.below(6);
    operation.kind = kind == 0   ? OperationKind::put
                     : kind == 1 ? OperationKind::query
                                 : OperationKind::get;
    if (kind == 1) operation.key = dice.below(2);
    operation.part = kind == 2;
    all.push_back(operation);
    if (!operation.part || operation.outcome != Outcome::ok) continue;
    operation.kind = OperationKind::put;
    operation.invoked = operation.completed;
    operation.completed += dice.up_to(12);
    operation.outcome = dice.outcome(30);
    all.push_back(operation);
  }
  std::ranges::stable_sort(all, {}, &Operation::invoked);
  for (std::size_t id = 0; id < all.size(); ++id) {
    if (all[id].writes()) all[id].written = id + 1;
  }
  for (Operation& read : all) {
    if (read.writes() || read.outcome != Outcome::ok) continue;
    std::vector<Value> known;
    for (const Operation& write : all) {
      if (write.writes() && write.outcome != Outcome::failed && write.invoked < read.completed &&
          (write.key == read.key || !read.reads())) {
        known.push_back(write.written);
      }
    }
    std::set<Value> values;
    for (std::uint32_t left = dice.below(5) == 0 ? 3 : 1; left > 0; --left) {
      const std::size_t age = dice.below(dice.below(10) == 0 ? 100 : 5);
      if (age < known.size()) values.insert(known[known.size() - 1 - age]);
    }
    if (values.empty()) continue;
    read.observed = *values.begin();
    read.more_begin = static_cast<std::uint32_t>(history.more.size());
    read.more_count = static_cast<std::uint16_t>(values.size() - 1);
    history.more.insert(history.more.end(), std::next(values.begin()), values.end());
  }
  return history;
}

/// Two replicas of each key hold any of its writes, or nothing.
/// One operation after the other on registers; the read `stale` misses the last write of its key.
History serial_history(std::size_t keys, std::size_t stale) {
  MixedDice dice(keys);
  History history = empty_history();
  std::vector<Value> held(keys);
  Key first_written = 0;
  for (std::size_t id = 0; id < 20'000; ++id) {
    Operation& operation = history.operations.emplace_back();
    operation.invoked = Time{Duration{10 * id}};
    operation.completed = operation.invoked + Duration{5};
    operation.outcome = Outcome::ok;
    operation.session = id == stale ? history.operations[0].session : dice.below(20);
    operation.key = id == stale ? first_written : dice.below(keys);
    if (id == 0) first_written = operation.key;
    if (id == 0 || (id != stale && dice.below(2) == 0)) {
      operation.kind = OperationKind::put;
      operation.written = held[operation.key] = id + 1;
    } else if (id != stale) {
      operation.observed = held[operation.key];
    }
  }
  return history;
}

Sample sample_of(const History& history) {
  const RunHistory run(history, 100);
  const SamplePlan plan{400, {{Time{Duration{50'000}}, 4}, {Time{Duration{150'000}}, 4}}};
  const Anomalies anomalies =
      find_anomalies(run, everybody, plan.max_suspects(), [](const ReadStaleness&) {});
  return draw_sample(run, everybody, plan, anomalies);
}

}  // namespace

TEST_CASE("scans find exactly the stale reads of a history in memory") {
  std::size_t stale_reads = 0;
  for (std::uint64_t seed = 0; seed < 60; ++seed) {
    CAPTURE(seed);
    MixedDice dice(seed);
    const std::size_t keys = 1 + seed % 3 * 4;
    const History history = random_history(dice, keys);
    std::vector<std::tuple<OperationId, std::uint32_t, Duration, bool>> expected;
    for (const ReadStaleness& read : measure_staleness(history)) {
      if (read.violates_linearizability())
        expected.emplace_back(read.read, read.versions, read.behind, read.inverted);
    }

    decltype(expected) found;
    find_anomalies(RunHistory(history, 50), everybody, 16, [&](const ReadStaleness& read) {
      found.emplace_back(read.read, read.versions, read.behind, read.inverted);
    });
    CHECK(found == expected);
    stale_reads += expected.size();
  }
  CHECK(stale_reads > 1000);
}

TEST_CASE("queries miss the same rows in batches as in one piece") {
  std::size_t missed = 0;
  std::size_t outdated = 0;
  for (std::uint64_t seed = 0; seed < 60; ++seed) {
    CAPTURE(seed);
    MixedDice dice(seed);
    const History history = random_history(dice, 1 + seed % 3 * 4);
    std::set<std::tuple<OperationId, std::uint32_t, std::uint32_t, Duration>> expected;
    for (const QueryAnswer& answer : measure_queries(history, 0, 2, everybody)) {
      expected.emplace(answer.query, answer.missed, answer.outdated, answer.behind);
      missed += answer.missed;
      outdated += answer.outdated;
    }
    decltype(expected) found;
    measure_queries_in_batches(
        RunHistory(history, 50), 0, 2, everybody, 10, [&](const QueryAnswer& answer) {
          found.emplace(answer.query, answer.missed, answer.outdated, answer.behind);
        });
    CHECK(found == expected);
  }
  CHECK(missed > 1000);
  CHECK(outdated > 1000);
}

TEST_CASE("condensed updates leave counters and sets the same possible values") {
  for (const DataKind kind : {DataKind::counter, DataKind::set}) {
    MixedDice dice(1);
    History history = empty_history();
    ReplicaStates states;
    for (std::size_t id = 0; id < 3000; ++id) {
      Operation& update = history.operations.emplace_back();
      update.invoked = Time{Duration{id}};
      update.completed = update.invoked + dice.up_to(200);
      update.kind = dice.below(2) == 0 ? OperationKind::add : OperationKind::remove;
      update.key = dice.below(100);
      update.written = 1 + dice.below(2);
      update.outcome = dice.outcome(10);
      update.attempts = dice.below(20) == 0 ? 2 : 1;
    }
    for (Key key = 0; key < 100; ++key) states.push_back({key, {Value{2} * dice.below(4)}});
    const History condensed = condense_updates(RunHistory(history, 50), everybody, kind);
    CHECK(condensed.operations.size() < 1000);
    CheckOptions options;
    options.witnesses = 100;
    const CheckResult expected = check_strong_eventual(history, states, kind, options);
    CHECK(expected.violations > 10);
    CHECK(expected.violations < 100);
    CHECK(std::ranges::equal(check_strong_eventual(condensed, states, kind, options).witnesses,
                             expected.witnesses, {}, &Witness::explanation, &Witness::explanation));
  }
}

TEST_CASE("a sample is small, covers its instants, and accuses no correct history") {
  for (const std::size_t keys : {1U, 100U, 100'000U}) {
    CAPTURE(keys);
    const Sample sample = sample_of(serial_history(keys, 0));
    CHECK(sample.operations >= 88 + 88 + 22);  // the windows: 4/9, 4/9 and 1/9 of half the budget
    CHECK(sample.operations <= 1000);
    for (const OperationId id : {4999U, 5000U, 5050U, 14'999U, 15'000U, 15'050U}) {
      CHECK(std::ranges::binary_search(sample.ids, id));
    }
    CHECK(judge_hierarchy(sample.history).strongest() ==
          std::vector<std::string_view>{"linearizable"});
  }
}

TEST_CASE("a sample has the one stale read of a history, however far from its windows") {
  for (const std::size_t keys : {1U, 100U, 100'000U}) {
    CAPTURE(keys);
    const Sample sample = sample_of(serial_history(keys, 11'111));
    const Hierarchy hierarchy = judge_hierarchy(sample.history);
    for (const char* name : {"linearizable", "read_your_writes"}) {
      CheckResult result = hierarchy.find(name)->result;
      REQUIRE(result.verdict == Verdict::invalid);
      sample.translate(result);
      CHECK(result.witnesses.front().operations.back() == 11'111);
    }
  }
}

}  // namespace faultline::testing
