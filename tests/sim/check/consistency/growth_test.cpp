// The checks of weak consistency on histories too long to try every order: against the textbook
// algorithms, and within a budget of steps that is linear in the history.
#include <bitset>
#include <deque>
#include <limits>

#include <doctest/doctest.h>

#include "sim/check/consistency/budget.hpp"
#include "sim/check/consistency/causal.hpp"
#include "sim/check/consistency/session_scan.hpp"
#include "sim/check/consistency/sessions.hpp"

#include "tests/sim/check/consistency/history_builder.hpp"

namespace faultline::testing {
namespace {

/// Two replicas that send each other their writes in order. A session stays with one of them.
struct Replicas {
  std::size_t operations = 0;
  std::uint32_t sessions = 8;
  Key keys = 20;
  std::uint64_t write_one_in = 4;
  std::size_t lag = 10;  ///< of replication, in operations
  /// If so, causal+ holds. Otherwise the last write to arrive wins, and causal memory holds.
  bool last_writer_wins = true;
  bool partition = false;            ///< for the middle third of the history
  std::uint64_t timeout_one_in = 0;  ///< of writes, which take effect anyway
  std::uint64_t stray_one_in = 0;    ///< operations at the other replica
};

History history_of(const Replicas& store, Dice& dice) {
  struct Replica {
    std::vector<Value> values;
    std::deque<OperationId> inbox;
  };
  std::vector<Replica> replicas(2, {std::vector<Value>(store.keys, nil), {}});
  HistoryBuilder builder;
  for (std::size_t now = 0; now < store.operations; ++now) {
    const auto session = static_cast<std::uint32_t>(dice.roll(store.sessions));
    const bool strays = store.stray_one_in > 0 && dice.one_in(store.stray_one_in);
    const std::size_t side = (session + (strays ? 1U : 0U)) % 2;
    Replica& replica = replicas[side];
    const bool connected = !store.partition || now * 3 / store.operations != 1;
    while (connected && !replica.inbox.empty() && replica.inbox.front() + store.lag <= now) {
      const Operation& write = builder[replica.inbox.front()];
      Value& value = replica.values[write.key];
      value = store.last_writer_wins ? std::max(value, write.written) : write.written;
      replica.inbox.pop_front();
    }
    const Key key = dice.roll(store.keys);
    const auto from = static_cast<std::int64_t>(2 * now);
    if (dice.one_in(store.write_one_in)) {
      const bool times_out = store.timeout_one_in > 0 && dice.one_in(store.timeout_one_in);
      replica.values[key] = now + 1;
      replicas[1 - side].inbox.push_back(builder.on(key).write(
          session, now + 1, from, from + 1, times_out ? Outcome::unknown : Outcome::ok));
    } else {
      builder.on(key).read(session, replica.values[key], from, from + 1);
    }
  }
  return builder.history();
}

constexpr std::size_t short_history = 96;

/// A transitive relation on the steps of a short history.
class Closure {
 public:
  explicit Closure(std::size_t steps) : before_(steps) {}

  bool has(StepId first, StepId second) const { return before_[second][first]; }
  /// False if that adds nothing.
  bool add(StepId first, StepId second) {
    if (first == no_step || has(first, second)) return false;
    const auto added = std::bitset<short_history>(before_[first]).set(first);
    for (StepId step = 0; step < before_.size(); ++step) {
      if (step == second || has(second, step)) before_[step] |= added;
    }
    return true;
  }
  bool cyclic() const {
    for (StepId step = 0; step < before_.size(); ++step) {
      if (has(step, step)) return true;
    }
    return false;
  }

 private:
  std::vector<std::bitset<short_history>> before_;
};

/// Session order, and from each write to its readers for which `counts` holds.
template <typename Predicate>
Closure causes_of(const Traces& traces, Predicate counts) {
  Closure causes(traces.size());
  for (StepId step = 0; step < traces.size(); ++step) {
    causes.add(traces[step].before, step);
    if (!traces[step].write && counts(step)) causes.add(traces.sources(step)[0], step);
  }
  return causes;
}

/// The writes of a read's key that precede it, and that it did not return.
std::vector<StepId> passed_over(const Traces& traces, const Closure& order, StepId read) {
  std::vector<StepId> writes;
  for (StepId step = 0; step < traces.size() && !traces[read].write; ++step) {
    const bool rival = traces[step].write && traces[step].key == traces[read].key;
    if (rival && step != traces.sources(read)[0] && order.has(step, read)) writes.push_back(step);
  }
  return writes;
}

/// Takes one read after the other, and closes the order under all reads so far.
std::size_t first_unexplained_by_closure(const Traces& traces, Closure order, std::uint32_t chain) {
  const auto own = traces.chain(chain);
  for (std::size_t count = 1; count <= own.size(); ++count) {
    for (bool grew = true; std::exchange(grew, false);) {
      for (const StepId read : own.first(count)) {
        for (const StepId write : passed_over(traces, order, read)) {
          if (traces.sources(read)[0] == no_step) return count;
          grew = order.add(write, traces.sources(read)[0]) || grew;
        }
      }
    }
    if (order.cyclic()) return count;
  }
  return 0;
}

History random_short_history(Dice& dice) {
  return history_of({.operations = short_history,
                     .sessions = static_cast<std::uint32_t>(2 + dice.roll(5)),
                     .keys = 1 + dice.roll(6),
                     .write_one_in = 2 + dice.roll(2),
                     .lag = 1 + dice.roll(30),
                     .last_writer_wins = !dice.one_in(3),
                     .partition = dice.one_in(2),
                     .timeout_one_in = 6 * dice.roll(2),
                     .stray_one_in = 25 * dice.roll(2)},
                    dice);
}

}  // namespace

TEST_CASE("the scan of a session stops at the same read as the transitive closure") {
  Dice dice(51);
  std::size_t sessions = 0;
  std::size_t broken = 0;
  for (int number = 0; number < 400; ++number) {
    CAPTURE(number);
    const History history = random_short_history(dice);
    const Traces traces(history);
    std::vector<StepId> telling;
    telling.reserve(traces.size());
    for (StepId step = 0; step < traces.size(); ++step) telling.push_back(traces[step].before);
    Effort effort(std::numeric_limits<std::size_t>::max());
    SessionScan pram(traces, nullptr, effort);
    SessionScan memory(traces, &telling, effort);
    const Closure causes = causes_of(traces, [](StepId) { return true; });
    std::size_t without_memory = 0;
    for (std::uint32_t chain = 0; chain < traces.chains(); ++chain) {
      const Closure arrivals =
          causes_of(traces, [&](StepId read) { return traces[read].chain == chain; });
      const std::size_t first = first_unexplained_by_closure(traces, causes, chain);
      REQUIRE(memory.first_unexplained(chain) == first);
      REQUIRE(pram.first_unexplained(chain) ==
              first_unexplained_by_closure(traces, arrivals, chain));
      without_memory += first > 0 ? 1U : 0U;
    }
    REQUIRE(check_causal_memory(history).violations == without_memory);
    sessions += traces.chains();
    broken += without_memory;
  }
  CHECK(broken > sessions / 50);
  CHECK(broken < sessions / 2);
}

TEST_CASE("causal and causal+ agree with the transitive closure") {
  Dice dice(52);
  int not_causal = 0;
  int only_causal = 0;
  for (int number = 0; number < 1'000; ++number) {
    CAPTURE(number);
    const History history = random_short_history(dice);
    const Traces traces(history);
    const Closure causes = causes_of(traces, [](StepId) { return true; });
    Closure arbitration = causes;
    std::size_t wrong_reads = 0;
    for (StepId read = 0; read < traces.size(); ++read) {
      bool wrong = false;
      for (const StepId write : passed_over(traces, causes, read)) {
        const StepId source = traces.sources(read)[0];
        wrong = wrong || source == no_step || causes.has(source, write);
        if (source != no_step) arbitration.add(write, source);
      }
      wrong_reads += wrong ? 1U : 0U;
    }
    const bool plus = wrong_reads == 0 && !arbitration.cyclic();
    REQUIRE(check_causal(history).violations == wrong_reads);
    REQUIRE(check_causal_plus(history).verdict == (plus ? Verdict::valid : Verdict::invalid));
    not_causal += wrong_reads > 0 ? 1 : 0;
    only_causal += wrong_reads == 0 && !plus ? 1 : 0;
  }
  CHECK(not_causal > 100);
  CHECK(only_causal > 100);
  CHECK(not_causal + only_causal < 900);
}

TEST_CASE("a constant number of steps per operation decides, however long the history") {
  Replicas store;
  SUBCASE("little lag") {}
  SUBCASE("one hot key") { store.keys = 1; }
  SUBCASE("a long partition") { store.partition = true; }
  SUBCASE("a long partition and one hot key") {
    store.partition = true;
    store.keys = 1;
  }
  for (const std::size_t operations : {2'000U, 20'000U}) {
    CAPTURE(operations);
    Dice dice(53);
    store.operations = operations;
    const CheckOptions options{.effort = 20 * operations};
    store.last_writer_wins = true;
    const History convergent = history_of(store, dice);
    CHECK(check_causal(convergent, options).verdict == Verdict::valid);
    CHECK(check_causal_plus(convergent, options).verdict == Verdict::valid);
    CHECK(check_monotonic_writes(convergent, options).verdict == Verdict::valid);
    CHECK(check_writes_follow_reads(convergent, options).verdict == Verdict::valid);
    store.last_writer_wins = false;
    const History divergent = history_of(store, dice);
    CHECK(check_pram(divergent, options).verdict == Verdict::valid);
    CHECK(check_causal_memory(divergent, options).verdict == Verdict::valid);
    CHECK(check_pram(divergent, {.effort = operations / 10}).verdict == Verdict::unknown);
  }
}

TEST_CASE("writes that timed out do not widen the clocks") {
  Dice dice(54);
  const History history = history_of({.operations = 20'000, .lag = 1, .timeout_one_in = 2}, dice);
  REQUIRE(Traces(history).chains() > 1'000);
  CHECK(check_causal(history, {.clocks = 8'000}).verdict != Verdict::unknown);
}

TEST_CASE("a session may write more often than a column of the clocks can count") {
  HistoryBuilder history;
  constexpr std::int64_t writes = 70'000;
  for (std::int64_t value = 1; value <= writes; ++value) {
    history.on(value == 1 ? 1 : 2).write(1, static_cast<Value>(value), 2 * value, 2 * value + 1);
  }
  history.on(2).read(2, writes, 3 * writes, 3 * writes + 1);
  CHECK(check_causal(history.history()).verdict == Verdict::valid);
  history.on(1).read(2, nil, 4 * writes, 4 * writes + 1);
  history.on(2).read(2, 2, 5 * writes, 5 * writes + 1);
  CHECK(check_causal(history.history()).violations == 2);
}

TEST_CASE("the budget grows with a large history") {
  CHECK(with_linear_budget({}, 30'000).effort == 50'000'000);
  CHECK(with_linear_budget({}, 1'200'000).effort == 120'000'000);
  constexpr std::size_t most = std::numeric_limits<std::size_t>::max();
  CHECK(with_linear_budget({.effort = most}, 1'200'000).effort == most);
}

}  // namespace faultline::testing
